package com.example.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.locks.Locks.Acquire;
import com.example.locks.Locks.Call;
import com.example.locks.Locks.Holder;
import com.example.locks.Locks.Lease;
import com.example.locks.Locks.Release;
import com.example.locks.Locks.Renew;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Takes the service and a simple model through the same random steps. If they disagree, jqwik shrinks the steps to the fewest. */
class LocksModelTest {
    private static final List<String> LOCKS = List.of("door", "printer", "safe");

    enum Kind {
        ACQUIRE,
        WAIT,
        RENEW,
        RELEASE,
        RELEASE_STALE,
        RESTART,
        CRASH,
        SPLIT
    }

    record Step(Kind kind, String lock, int seconds) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Kind> kinds = Arbitraries.frequencyOf(
                Tuple.of(6, Arbitraries.of(Kind.ACQUIRE, Kind.WAIT, Kind.RENEW, Kind.RELEASE, Kind.RELEASE_STALE)),
                Tuple.of(1, Arbitraries.of(Kind.RESTART, Kind.CRASH, Kind.SPLIT)));
        return Combinators.combine(
                        kinds, Arbitraries.of(LOCKS), Arbitraries.integers().between(1, 5))
                .as(Step::new)
                .list()
                .ofMaxSize(40);
    }

    @Property(tries = 100)
    void theServiceAgreesWithTheModel(@ForAll("steps") List<Step> steps) {
        try (ShardDriver first = ShardDriver.of(Locks::new)) {
            Model model = new Model(first);
            for (Step step : steps) {
                model.take(step);
                LOCKS.forEach(model::compare);
            }
        }
    }

    /** Knows the last grant of each lock. It has no timers: a lock is held while the time is before the end of its lease. */
    private static final class Model {
        private record Grant(long token, long endSeconds) {}

        private final Map<String, Grant> grants = new HashMap<>();
        private List<ShardDriver> shards;
        private long nowSeconds;

        Model(ShardDriver first) {
            shards = List.of(first);
        }

        void take(Step step) {
            String lock = step.lock();
            long token = last(lock).token();
            switch (step.kind()) {
                case ACQUIRE -> acquire(lock, step.seconds());
                case RENEW -> change(new Renew(lock, token, step.seconds()), lock, step.seconds());
                case RELEASE -> change(new Release(lock, token), lock, 0);
                case RELEASE_STALE -> assertRefused(new Release(lock, token + 1), lock);
                case WAIT -> {
                    nowSeconds += step.seconds();
                    shards.forEach(shard -> shard.advanceTime(Duration.ofSeconds(step.seconds())));
                }
                case RESTART -> shardOf(lock).restart();
                case CRASH -> shardOf(lock).crash();
                case SPLIT -> shards = shards.size() == 1 ? shards.get(0).splitAt("m") : shards;
                default -> throw new AssertionError("unhandled: " + step);
            }
        }

        private void acquire(String lock, int seconds) {
            Acquire request = new Acquire(lock, "ann", seconds);
            if (isHeld(lock)) {
                assertRefused(request, lock);
                return;
            }
            long token = call(request, lock).token();
            assertTrue(token > last(lock).token(), "tokens only rise");
            grants.put(lock, new Grant(token, nowSeconds + seconds));
        }

        /** Sends a command with the last token, which moves the end of the lease only while that runs. */
        private void change(Call<?> command, String lock, int secondsLeft) {
            if (isHeld(lock)) {
                call(command, lock);
                grants.put(lock, new Grant(last(lock).token(), nowSeconds + secondsLeft));
            } else {
                assertRefused(command, lock);
            }
        }

        void compare(String lock) {
            Lease lease = new Lease(lock, "ann", last(lock).token());
            assertEquals(isHeld(lock) ? Optional.of(lease) : Optional.empty(), call(new Holder(lock), lock), lock);
        }

        private void assertRefused(Call<?> command, String lock) {
            assertThrows(Refusal.class, () -> call(command, lock), command.toString());
        }

        private <R> R call(Call<R> request, String lock) {
            ShardDriver shard = shardOf(lock);
            return TableClient.of(Locks.SCHEMA, shard::append, shard::query).call(request);
        }

        private Grant last(String lock) {
            return grants.getOrDefault(lock, new Grant(0, 0));
        }

        private boolean isHeld(String lock) {
            return nowSeconds < last(lock).endSeconds();
        }

        private ShardDriver shardOf(String lock) {
            return shards.stream()
                    .filter(shard -> shard.owns(Bytes.utf8(lock)))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
