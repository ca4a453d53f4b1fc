package com.example.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.locks.Locks.Acquire;
import com.example.locks.Locks.Holder;
import com.example.locks.Locks.Lease;
import io.quorate.tables.TableClient;
import io.quorate.tests.junit.QuorateCluster;
import io.quorate.topology.ShardId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LocksClusterTest {
    @RegisterExtension
    static final QuorateCluster CLUSTER =
            QuorateCluster.of(node -> node.application(Locks::new).initialShard("locks", "locks"));

    @Test
    void aLockOutlivesTheLeaderThatGrantedIt() {
        TableClient locks = TableClient.of(Locks.SCHEMA, CLUSTER.client().shard(new ShardId("locks")));
        Lease lease = locks.call(new Acquire("printer", "ann", 3600));
        CLUSTER.stop(CLUSTER.leader("locks"));
        assertEquals(Optional.of(lease), locks.call(new Holder("printer")));
    }
}
