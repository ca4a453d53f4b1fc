package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.MergeFunctions;
import io.quorate.topology.Consensus;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.merge.ConflictPolicy;
import java.io.IOException;
import java.io.OutputStream;

/** The engine {@code gossip}. Its options are those of {@link ConflictPolicy}. */
public final class GossipProvider implements EngineProvider {
    private static final String APPLICATION = "kv";

    @Override
    public String name() {
        return Consensus.GOSSIP.engine();
    }

    @Override
    public void check(ShardDescriptor shard) {
        if (!shard.application().equals(APPLICATION)) {
            throw new IllegalArgumentException("a gossip shard has application '" + APPLICATION + "', not '"
                    + shard.application() + "'; give it a merge function, or use a Raft or Paxos shard");
        }
        if (shard.standby()) {
            throw new IllegalArgumentException("a gossip shard cannot be a standby or be restored from an archive,"
                    + " because it has no total order; load an export instead");
        }
        if (shard.peers().stream().anyMatch(peer -> peer.role() != Role.VOTER)) {
            throw new IllegalArgumentException(
                    "a gossip shard has no observers or witnesses, because every replica takes writes; use the default role");
        }
        MergeFunctions.require(ConflictPolicy.of(shard.consensus().options()));
    }

    @Override
    public ConsensusEngine start(EngineContext node) throws IOException {
        GossipEngine engine = new GossipEngine(node);
        engine.start();
        return engine;
    }

    @Override
    public void export(ReplicaStore.View state, OutputStream out) throws IOException {
        ClosedReplica.export(state, out);
    }
}
