package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Change;
import io.quorate.tables.Outbox;
import io.quorate.tables.TableClient;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Shelves.Delete;
import io.quorate.tests.tables.Shelves.Item;
import io.quorate.tests.tables.Shelves.Items;
import io.quorate.tests.tables.Shelves.Key;
import io.quorate.tests.tables.Shelves.Put;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A copy follows two shards that go back in time, also to before a split or an upgrade, while its consumer fails at some events. */
class CaptureGoingBackTest {
    private static final Outbox<Change<Item>> CHANGES = Shelves.CHANGES;

    private final Map<Key, Item> copy = new HashMap<>();
    private final List<List<ForkableShard>> backups = new ArrayList<>();
    private final List<ForkableShard> shards = new ArrayList<>();
    private long nowMillis = ShardDriver.START.toEpochMilli();

    private TableClient client(ForkableShard shard) {
        return TableClient.of(Shelves.SCHEMA, command -> shard.append(command, ++nowMillis), shard::query);
    }

    @Test
    void theCopyEndsEqualToTheTable() {
        CapturedCopyTest.seeds(10).forEach(seed -> {
            List.of(backups, shards).forEach(List::clear);
            copy.clear();
            shards.add(new ForkableShard(new Shelves()));
            client(shards.getFirst()).call(new Delete("s0", -1)); // A new shard stores its catalog by itself.
            SplittableRandom random = new SplittableRandom(seed);
            for (int step = 1; step <= 200; step++) {
                step(random);
                if (step % 50 == 0) {
                    assertThat(drainedCopy())
                            .as("the copy after %d steps; replay with -Dquorate.seed=%d", step, seed)
                            .containsExactlyInAnyOrderElementsOf(shards.stream()
                                    .flatMap(shard -> client(shard).call(new Items()).stream())
                                    .toList());
                }
            }
        });
    }

    private void step(SplittableRandom random) {
        String shop = "s" + random.nextInt(4);
        ForkableShard owner = shards.stream()
                .filter(shard -> shard.owns(Bytes.utf8(shop)))
                .findAny()
                .orElseThrow();
        switch (random.nextInt(20)) {
            case 0, 1 -> backups.add(shards.stream().map(ForkableShard::image).toList());
            case 2, 3 -> goBack(random);
            case 4 -> split();
            case 5 -> {
                owner.applyVersion = 2;
                client(owner).call(new Delete(shop, -1));
            }
            case 6, 7, 8, 9 -> deliver(owner, () -> random.nextInt(4) == 0);
            case 10, 11, 12 -> client(owner).call(new Delete(shop, random.nextInt(6)));
            default -> client(owner).call(new Put(shop, random.nextInt(6), random.nextInt(100)));
        }
    }

    private void split() {
        if (shards.size() == 1) {
            shards.add(shards.getFirst().image());
            shards.getFirst().keys = key -> key.utf8().compareTo("s2") < 0;
            shards.getLast().keys = shards.getFirst().keys.negate();
        }
    }

    /** A start on a disk image changes no revision, so the operator asks for the reset. */
    private void goBack(SplittableRandom random) {
        if (backups.isEmpty()) {
            return;
        }
        List<ForkableShard> backup = backups.get(random.nextInt(backups.size()));
        boolean all = backup.size() != shards.size();
        int only = random.nextInt(backup.size());
        if (all) {
            shards.clear();
            shards.addAll(backup);
        }
        for (int i = 0; i < backup.size(); i++) {
            if ((all || i == only) && random.nextInt(4) > 0) {
                shards.set(i, backup.get(i).restored(++nowMillis));
            } else if (all || i == only) {
                shards.set(i, backup.get(i).image());
                shards.get(i).append(new OutboxRequests.Reset("changes").encode(), ++nowMillis);
            }
        }
    }

    private long deliver(ForkableShard shard, BooleanSupplier fails) {
        RuntimeException failure = new IllegalStateException("the copy is down");
        try {
            return client(shard).deliver(CHANGES, event -> {
                if (fails.getAsBoolean()) {
                    throw failure;
                }
                Shelves.apply(
                        event, copy, () -> shards.forEach(each -> client(each).resendRows(CHANGES)));
            });
        } catch (IllegalStateException e) {
            assertThat(e).isSameAs(failure);
            return 0;
        }
    }

    /** Until a trim, the events of the other half take room in the outbox, for which a pass waits. */
    private Collection<Item> drainedCopy() {
        shards.forEach(shard -> shard.trim(++nowMillis));
        long delivered;
        do {
            delivered = shards.stream()
                    .mapToLong(shard -> deliver(shard, () -> false))
                    .sum();
        } while (delivered > 0);
        return copy.values();
    }
}
