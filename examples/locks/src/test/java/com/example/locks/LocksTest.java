package com.example.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.locks.Locks.Acquire;
import com.example.locks.Locks.Holder;
import com.example.locks.Locks.Lease;
import com.example.locks.Locks.Release;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocksTest {
    @Test
    void aLeaseRunsOutOnTimeThoughTheNodeRestarts() {
        try (ShardDriver shard = ShardDriver.of(Locks::new)) {
            TableClient locks = TableClient.of(Locks.SCHEMA, shard.route());
            Lease lease = locks.call(new Acquire("printer", "ann", 60));
            assertThrows(Refusal.class, () -> locks.call(new Acquire("printer", "bob", 60)));

            shard.advanceTime(Duration.ofSeconds(59));
            shard.restart();
            assertEquals(Optional.of(lease), locks.call(new Holder("printer")));

            shard.advanceTime(Duration.ofSeconds(1));
            assertEquals(Optional.empty(), locks.call(new Holder("printer")));
        }
    }

    @Test
    void everyReplicaComputesTheSame() {
        ApplicationCheck.of(Locks::new, random -> {
                    String lock = "lock" + random.nextInt(9);
                    int number = random.nextInt(9);
                    return Locks.SCHEMA.encode(
                            random.nextBoolean() ? new Acquire(lock, "ann", number) : new Release(lock, number));
                })
                .queries(random -> Locks.SCHEMA.encode(new Holder("lock" + random.nextInt(9))))
                .histories(10, 50)
                .check();
    }
}
