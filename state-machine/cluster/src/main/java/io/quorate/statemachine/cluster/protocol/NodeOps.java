package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The operations on nodes. Those named {@code nodes.*} go to the leader of the metadata shard. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class NodeOps {
    public static final AdminOperation<Empty, Hello> HELLO = read("hello", Empty.class, Hello.class, Access.STATUS);
    public static final AdminOperation<Empty, Members> MEMBERS =
            read("members", Empty.class, Members.class, Access.STATUS);
    public static final AdminOperation<Join, Hello> JOIN = change("cluster.join", Join.class, Hello.class);
    public static final AdminOperation<Dismiss, Hello> DISMISS = change("node.dismiss", Dismiss.class, Hello.class);
    public static final AdminOperation<Empty, Nodes> LIST = read("nodes.list", Empty.class, Nodes.class, Access.STATUS);
    public static final AdminOperation<Lookup, Standing> STANDING =
            read("nodes.standing", Lookup.class, Standing.class, Access.OPERATOR);
    public static final AdminOperation<Register, NodeRecord> REGISTER =
            change("nodes.register", Register.class, NodeRecord.class);
    public static final AdminOperation<Place, NodeRecord> PLACE = change("nodes.place", Place.class, NodeRecord.class);
    public static final AdminOperation<Use, NodeRecord> USE = change("nodes.use", Use.class, NodeRecord.class);
    public static final AdminOperation<Remove, NodeRecord> REMOVE =
            change("nodes.remove", Remove.class, NodeRecord.class);

    public static final AdminOperation<Empty, Formed> FORMED =
            read("nodes.formed", Empty.class, Formed.class, Access.OPERATOR);
    public static final AdminOperation<Empty, Formed> MARK_FORMED =
            change("nodes.markFormed", Empty.class, Formed.class);

    /** Any node answers it. */
    public static final AdminOperation<SpaceFor, Space> SPACE =
            read("node.space", SpaceFor.class, Space.class, Access.OPERATOR);

    /** As {@link Credential#requireOperator}. Any node answers it. */
    public static final AdminOperation<Credential, Empty> CHECK_OPERATOR =
            read("access.checkOperator", Credential.class, Empty.class, Access.OPERATOR);

    /** @param nodes how many nodes were ever registered */
    public record Formed(boolean complete, int nodes) {}

    /**
     * @param forming the cluster that the node has agreed to form, until that is complete
     * @param existing a cluster that the node knows to exist, so that it will form no other
     */
    public record Bootstrap(BootstrapPlan plan, Optional<ClusterId> forming, Optional<ClusterId> existing) {}

    public record Hello(
            VersionRange featureLevels,
            Optional<String> dismissed,
            Optional<String> problem,
            NodeId node,
            PeerId peer,
            String address,
            Optional<String> run,
            @OrNull Optional<ClusterId> cluster,
            Optional<Bootstrap> bootstrap) {}

    public record SpaceFor(ShardId shard) {}

    /**
     * @param spareBytes how much the node can take without coming near its disk reserve
     * @param receivableBytes the size of the largest copy that it accepts
     * @param copyBytes the size of a copy of its replica; 0 if it has none
     * @param journalBytes how large each journal of messages on the node may be; 0 from a node before release 0.10
     */
    public record Space(
            long spareBytes,
            long receivableBytes,
            long copyBytes,
            @IfSet long journalBytes) {
        public Space(long spareBytes, long receivableBytes, long copyBytes) {
            this(spareBytes, receivableBytes, copyBytes, 0);
        }

        public DiskSpace disk() {
            return DiskSpace.ofReported(spareBytes, receivableBytes);
        }
    }

    public record Join(ClusterId cluster) {}

    public record Dismiss(Optional<PeerId> peer) {}

    public record Nodes(List<NodeRecord> nodes) {}

    public record Lookup(PeerId peer) {}

    public record Standing(ClusterId cluster, Optional<String> removed, Optional<String> address) {}

    public record Register(PeerId peer, String address, VersionRange featureLevels) {}

    public record Place(NodeId node, @OrEmpty String zone) {}

    public record Use(NodeId node, ChunkUse chunks) {}

    public record Remove(
            NodeId node, Optional<PeerId> peer, @IfSet boolean dryRun) {}

    public record Members(
            PeerId self,
            @OrNull Optional<PeerId> coordinator,
            int localHealth,
            @OrNull Optional<String> duplicateOf,
            List<Seen> members,
            List<String> unanswered,
            Map<String, Long> counters) {}

    public record Seen(
            NodeId node,
            PeerId peer,
            String address,
            MemberState state,
            long incarnationNumber,
            List<PeerId> suspectedBy,
            List<PeerId> refuted) {}

    private NodeOps() {}
}
