package io.quorate.statemachine.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the answers to random appends with a map, on two replicas whose batches and restarts differ. */
class AnswerModelTest {
    private static final int STEPS = 12_000;
    private static final int KEYS = 3000;
    private static final long ROOM_BYTES = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void answersMatchAMapAndRowsDoNotDependOnBatches() {
        for (long seed = 1; seed <= 4; seed++) {
            try (RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
                    AnswerReplica small = new AnswerReplica(factory, directory.resolve("small-" + seed), ROOM_BYTES);
                    AnswerReplica large = new AnswerReplica(factory, directory.resolve("large-" + seed), ROOM_BYTES)) {
                new Run(seed, small, large).run();
            }
        }
    }

    /** The first use of a key. */
    private static final class Use {
        final long timeMillis;
        final String command;
        final Committed outcome;
        boolean erased;

        /** A longer lifetime may or may not revive such a key. */
        boolean hasExpired;

        Use(long timeMillis, String command, Committed outcome) {
            this.timeMillis = timeMillis;
            this.command = command;
            this.outcome = outcome;
        }
    }

    private static final class Run {
        private final long seed;
        private final SplittableRandom random;
        private final AnswerReplica small;
        private final AnswerReplica large;
        private final List<AnswerReplica> both;
        private final Map<String, Use> model = new HashMap<>();
        private long lifetimeMillis = SerialAnswers.LONGEST_MILLIS;
        private long now;
        private int step;

        Run(long seed, AnswerReplica small, AnswerReplica large) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.small = small;
            this.large = large;
            this.both = List.of(small, large);
        }

        void run() {
            int upgrade = seed % 2 == 0 ? 0 : STEPS / 6;
            for (step = 0; step < STEPS; step++) {
                int level = step < upgrade ? VersionSupport.SERVICES : VersionSupport.SAFE_DEFAULTS;
                both.forEach(replica -> replica.setLevel(level));
                if (step >= upgrade) {
                    changeRarely();
                }
                append();
                endBatches();
            }
            assertThat(large.rows()).as("seed %d", seed).isEqualTo(small.rows());
        }

        private void changeRarely() {
            if (random.nextInt(1500) == 0) {
                model.values().forEach(use -> use.hasExpired |= now - use.timeMillis >= lifetimeMillis);
                lifetimeMillis = random.nextBoolean() ? random.nextLong(1, 60_000) : random.nextLong(1, 200_000_000);
                both.forEach(replica -> replica.answers().setLifetime(lifetimeMillis));
            }
            if (random.nextInt(1500) == 0) {
                both.forEach(replica -> replica.erase(now));
                model.values()
                        .forEach(use ->
                                use.erased |= !use.outcome.result().value().isEmpty());
            }
        }

        private void endBatches() {
            if (random.nextInt(4) == 0) {
                small.commit();
            }
            if (random.nextInt(3000) == 0) {
                small.restart();
            }
            if (random.nextInt(2500) == 0) {
                assertThat(large.rows()).as("seed %d, step %d", seed, step).isEqualTo(small.rows());
            }
        }

        private void append() {
            String key = "key-" + random.nextInt(KEYS);
            String command = random.nextInt(8) == 0 ? "other" : "command";
            Use first = model.get(key);
            passTime(first);
            LogRecord record = AnswerReplica.keyed(key, command);
            int repeats = random.nextInt(50) == 0 ? 100 : random.nextInt(2);
            ApplyResult result =
                    new ApplyResult(random.nextInt(8) == 0, Bytes.utf8((step + "-result").repeat(repeats)));
            Committed applied = new Committed(new Lsn(small.lsn() + 1), result);

            AppendOutcome outcome = small.append(record, now, result);

            String at = "seed " + seed + ", step " + step;
            assertThat(large.append(record, now, result)).as(at).isEqualTo(outcome);
            boolean expired = first == null || now - first.timeMillis >= lifetimeMillis;
            if (expired || first.hasExpired && outcome.equals(applied)) {
                assertThat(outcome).as(at).isEqualTo(applied);
                model.put(key, new Use(now, command, applied));
            } else if (!first.command.equals(command)) {
                assertThat(outcome).as(at).isInstanceOf(Rejected.class);
                assertThat(((Rejected) outcome).reason()).isEqualTo(RejectReason.IDEMPOTENCY_KEY_REUSED);
            } else if (first.erased) {
                assertThat(outcome).as(at).isEqualTo(WriterSessions.erased(first.outcome));
            } else if (!first.hasExpired) {
                assertThat(outcome).as(at).isEqualTo(first.outcome);
            }
        }

        /** A lifetime takes about 2,000 steps. Some steps land on the last moment of their key, or on the first one after it. */
        private void passTime(Use first) {
            long toExpiry = first == null ? 0 : first.timeMillis + lifetimeMillis - now;
            if (toExpiry > 0 && toExpiry < lifetimeMillis / 50) {
                now += toExpiry - random.nextInt(2);
            } else if (random.nextInt(10) == 0) {
                now += random.nextLong(lifetimeMillis / 100 + 2);
            }
        }
    }
}
