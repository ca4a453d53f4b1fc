package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipView;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Serves a node's membership of its cluster, and has both ends of the operation that returns its {@link MembershipView}. */
public final class MembersOperations {
    private MembersOperations() {}

    static NodeOps.Members answer(LocalNode node) {
        return write(node.membership()
                .orElseThrow(() -> new AdminException(
                        AdminError.REFUSED,
                        "node " + node.identity().node() + " runs no membership protocol: it has just started, serves"
                                + " no cluster, or lacks the quorate-gossip module"))
                .view());
    }

    /** Returns the view of the first seed that has one. */
    public static MembershipView ask(ClusterCalls calls, List<String> seeds) {
        calls.eventually(calls.deadline(), "a node", calls::cluster);
        List<AdminException> failures = new ArrayList<>();
        for (String seed : seeds) {
            try {
                return read(calls.callChecked(seed, NodeOps.MEMBERS, EMPTY, ClusterCalls.STEP));
            } catch (AdminException e) {
                failures.add(e);
            }
        }
        throw failures.get(0);
    }

    /** Returns the document that nodes send and {@code quorate members --json} prints. */
    public static NodeOps.Members write(MembershipView view) {
        List<NodeOps.Seen> members = new ArrayList<>();
        for (MemberStatus status : view.members()) {
            Member it = status.member();
            members.add(new NodeOps.Seen(
                    it.id().node(),
                    it.id(),
                    it.address(),
                    it.state(),
                    it.incarnation(),
                    status.suspectedBy(),
                    status.refuted()));
        }
        Map<String, Long> counters = new LinkedHashMap<>();
        List.of(MembershipCounter.values()).forEach(counter -> counters.put(name(counter), view.count(counter)));
        return new NodeOps.Members(
                view.self(),
                view.coordinator(),
                view.localHealth(),
                view.duplicateOf(),
                members,
                view.unanswered(),
                counters);
    }

    public static MembershipView read(NodeOps.Members reply) {
        Map<MembershipCounter, Long> counters = new EnumMap<>(MembershipCounter.class);
        for (MembershipCounter counter : MembershipCounter.values()) {
            counters.put(counter, reply.counters().getOrDefault(name(counter), 0L));
        }
        return DescriptorJson.parse(() -> new MembershipView(
                reply.self(),
                reply.members().stream().map(MembersOperations::status).toList(),
                reply.localHealth(),
                reply.duplicateOf(),
                reply.unanswered(),
                counters));
    }

    private static MemberStatus status(NodeOps.Seen seen) {
        Member member = new Member(seen.peer(), seen.address(), seen.incarnationNumber(), seen.state());
        return new MemberStatus(member, seen.suspectedBy(), seen.refuted());
    }

    private static String name(MembershipCounter counter) {
        return counter.name().toLowerCase(Locale.ROOT);
    }

    static NodeOps.Hello hello(LocalNode node) {
        NodeIdentity self = node.identity();
        return new NodeOps.Hello(
                VersionSupport.FEATURE_LEVELS,
                node.dismissal(),
                node.startFailure(),
                self.node(),
                self.peer(),
                node.address(),
                Optional.of(node.run()),
                self.cluster(),
                node.bootstrap());
    }

    static NodeOps.Hello join(LocalNode node, NodeOps.Join request) {
        node.join(request.cluster());
        return hello(node);
    }

    /** {@code {peer}}: the cluster removed this node, which serves nothing. */
    static NodeOps.Hello dismiss(LocalNode node, ShardHost host) {
        List<String> hosted = host.all().stream()
                .map(shard -> shard.descriptor().shard().value())
                .toList();
        if (!hosted.isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED, "node " + node.identity().node() + " serves " + hosted);
        }
        node.dismiss(NodeRecord.textOfRemoved(node.identity().peer()));
        return hello(node);
    }
}
