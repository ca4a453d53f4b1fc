package io.quorate.statemachine.cluster.recovery;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.shard.lifecycle.ReplicaRecovery.MergedChain;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.CombinedLog;
import io.quorate.wal.recovery.ReadableLog;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operations of a recovery, in the order of their use. Each may be repeated. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class RecoveryProtocol {
    /** Answers with a {@link NodeInventory}. */
    public static final AdminOperation<Survey, NodeInventory> INVENTORY =
            read("recovery.inventory", Survey.class, NodeInventory.class, Access.OPERATOR);

    /** Describes what can be read of a replica, even if it is damaged. */
    public static final AdminOperation<Reading, Readable> READ =
            read("recovery.read", Reading.class, Readable.class, Access.OPERATOR);

    /** Combines the logs of a gossip shard's damaged replicas. It is no part of a recovery. */
    public static final AdminOperation<Combining, Combined> COMBINE =
            change("recovery.combine", Combining.class, Combined.class);

    /** Fences the lost peers, and stores a {@link RecoveryIntent}. */
    public static final AdminOperation<Declaration, Empty> DECLARE =
            change("recovery.declare", Declaration.class, Empty.class);

    /** Seals a first state. Answers with {@code lsn}, {@code index} and {@code unused}, unless it is in use. */
    public static final AdminOperation<Step, Sealed> SEAL = change("recovery.seal", Step.class, Sealed.class);

    /** Notes whether the log was merged, sets aside the chunks of lost entries, and counts those {@code files}. */
    public static final AdminOperation<SetAside, Files> SET_ASIDE =
            change("recovery.setAside", SetAside.class, Files.class);

    /** Bootstraps the next generation on the sealed state. */
    public static final AdminOperation<Step, Empty> BEGIN = change("recovery.begin", Step.class, Empty.class);

    /** See {@link MetadataRepair#adopt}. */
    public static final AdminOperation<Adoption, Empty> ADOPT = change("recovery.adopt", Adoption.class, Empty.class);

    /** Removes the lost nodes from the metadata. */
    public static final AdminOperation<Declaration, Empty> REMOVE =
            change("recovery.remove", Declaration.class, Empty.class);

    /** Takes the replaced replicas off the node, and forgets that intent. */
    public static final AdminOperation<Declaration, Empty> FINISH =
            change("recovery.finish", Declaration.class, Empty.class);

    /** A request that only the peer that it names accepts. */
    public interface Addressed {
        Optional<PeerId> peer();
    }

    public record Survey(boolean dryRun, Set<NodeId> lost, Optional<PeerId> peer) implements Addressed {}

    /** @param nodes the lost peers with their addresses, for their removal */
    public record Declaration(
            @OrEmpty String run,
            Set<PeerId> lost,
            RecoveryIntent intent,
            @IfSet List<Peer> nodes,
            Optional<PeerId> peer)
            implements Addressed {}

    public record Reading(ShardDescriptor shard, Optional<PeerId> peer) implements Addressed {}

    public record Readable(Optional<ReadableLog> log) {}

    /** @param roster with it, the replica is opened on the combined log; without it, nothing changes */
    public record Combining(
            ShardDescriptor shard, List<String> others, Optional<ReplicaRoster> roster, Optional<PeerId> peer)
            implements Addressed {}

    public record Combined(Optional<CombinableLog.Reach> reach) {}

    /**
     * @param others the addresses of the other surviving logs
     * @param combined what to apply instead of merging those logs; its pieces name addresses
     */
    public record Step(
            @OrEmpty String run,
            ShardDescriptor next,
            Optional<List<String>> others,
            Optional<PeerId> peer,
            Optional<CombinedLog> combined)
            implements Addressed {

        public Step(String run, ShardDescriptor next, Optional<List<String>> others, Optional<PeerId> peer) {
            this(run, next, others, peer, Optional.empty());
        }
    }

    public record Sealed(Optional<Lsn> lsn, Optional<Long> index, Optional<Long> unused, Optional<MergedChain> chain) {}

    /** @param lsn required, because a default of zero would set all chunks aside */
    public record SetAside(@JsonUnwrapped Step step, Long index, Long lsn, boolean merged, Optional<MergedChain> chain)
            implements Addressed {

        @Override
        public Optional<PeerId> peer() {
            return step.peer();
        }
    }

    public record Files(int files) {}

    public record Adoption(List<Peer> nodes, List<SkipRecord> skips, List<Served> shards, Optional<PeerId> peer)
            implements Addressed {}

    /** @param declared the places that a rebuilt shard keeps for its lost voters */
    public record Served(
            @JsonUnwrapped ShardDescriptor descriptor,
            Optional<ReplicaRoster> roster,
            Optional<DeclaredVoters> declared) {
        public Served(ShardDescriptor descriptor, Optional<ReplicaRoster> roster) {
            this(descriptor, roster, Optional.empty());
        }
    }

    private RecoveryProtocol() {}
}
