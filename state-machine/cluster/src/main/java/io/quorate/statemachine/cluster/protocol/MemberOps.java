package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operations that change a shard's members or its leader. Those named {@code roster.*} are for gossip shards. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class MemberOps {
    public static final AdminOperation<Put, Peer> PUT = change("peer.put", Put.class, Peer.class);
    public static final AdminOperation<Remove, Removed> REMOVE = change("peer.remove", Remove.class, Removed.class);
    public static final AdminOperation<Transfer, Leader> TRANSFER =
            change("leader.transfer", Transfer.class, Leader.class);
    public static final AdminOperation<Change, Roster> CHANGE_ROSTER =
            change("roster.change", Change.class, Roster.class);
    public static final AdminOperation<Announce, Empty> PUT_ROSTER = change("roster.put", Announce.class, Empty.class);
    public static final AdminOperation<Announce, Empty> HAND_OVER =
            change("roster.handOver", Announce.class, Empty.class);
    public static final AdminOperation<Drop, ShardOps.Closed> DROP =
            change("roster.drop", Drop.class, ShardOps.Closed.class);

    /** The members on which a change is conditional. */
    public record Expected(Generation generation, Set<Peer> peers) {}

    /** @param told the skipped entries that the peer was told of */
    public record Put(
            ShardId shard,
            List<Lsn> told,
            Peer peer,
            @JsonUnwrapped Consensus engine,
            @IfSet long timeoutMillis,
            Optional<Expected> expected)
            implements ShardRequest {}

    public record Remove(ShardId shard, PeerId peer, Optional<Expected> expected) implements ShardRequest {}

    public record Removed(PeerId removed) {}

    public record Transfer(
            ShardId shard, PeerId target, @IfSet long timeoutMillis) implements ShardRequest {}

    public record Leader(PeerId leader) {}

    /** @param mayLoseWrites whether a replica that leaves may take the only copy of writes with it; absent from a call that only reads */
    public record Change(
            ShardId shard,
            long generation,
            @JsonUnwrapped Edit edit,
            Optional<Expected> expected,
            @IfSet boolean dryRun,
            Optional<Boolean> mayLoseWrites) {
        public Change(ShardId shard, long generation, Edit edit, Optional<Expected> expected, boolean dryRun) {
            this(shard, generation, edit, expected, dryRun, Optional.empty());
        }
    }

    /** Adds a peer, removes a node's replica if the roster still has that version, or does neither. */
    public record Edit(Optional<Peer> add, Optional<NodeId> replaces, Optional<NodeId> remove, Optional<Long> version) {
        public static final Edit NONE =
                new Edit(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** @param replaces the node whose place the replica that this version added is taking */
    public record Roster(@JsonUnwrapped ReplicaRoster roster, Optional<NodeId> replaces) {}

    public record Announce(
            ShardId shard,
            long generation,
            Optional<PeerId> peer,
            @IfSet long timeoutMillis,
            ReplicaRoster roster) {
        public static Announce to(PeerId peer, ShardDescriptor shard, ReplicaRoster roster, long timeoutMillis) {
            return new Announce(shard.shard(), shard.generation().value(), Optional.of(peer), timeoutMillis, roster);
        }
    }

    /** Deletes a replica that an earlier version of the roster added. */
    public record Drop(
            @JsonUnwrapped ShardDescriptor descriptor,
            Optional<PeerId> peer,
            long joinedBefore,
            ReplicaRoster roster) {}

    private MemberOps() {}
}
