package io.quorate.server.api;

import io.quorate.failover.ArbiterAdmin;
import io.quorate.failover.arbiter.ArbiterProtocol;
import io.quorate.failover.detector.Health;
import io.quorate.server.api.ApiViews.CallerView;
import io.quorate.server.api.ApiViews.HealthView;
import io.quorate.server.api.ApiViews.LeadershipView;
import io.quorate.server.api.ApiViews.MembersView;
import io.quorate.server.api.ApiViews.NodeView;
import io.quorate.server.api.ApiViews.PositionView;
import io.quorate.server.api.ApiViews.PromotionView;
import io.quorate.server.api.ApiViews.ShardView;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.status.LeaderChoice;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The routes below {@code /api/v1/replication}. */
final class ReplicationApi {
    private static final Map<String, Role> ROLES =
            Map.of("voter", Role.VOTER, "observer", Role.OBSERVER, "witness", Role.WITNESS);

    record Transfer(String shard, String node) {}

    record Switchover(String shard, boolean confirm) {}

    record NewReplica(String shard, String node, String address, String role) {}

    private ReplicationApi() {}

    static HttpReply topology(ClusterGateway cluster, HttpCall call) {
        Optional<String> refusal = call.whyNotOperator();
        CallerView caller = new CallerView(
                call.caller().name(), call.caller().role().orElseThrow(), refusal.isEmpty(), refusal.orElse(null));
        return ApiJson.ok(cluster.topology().seenBy(caller));
    }

    static HttpReply health(ClusterGateway cluster, HttpCall call) {
        HealthView health = cluster.topology().health();
        return ApiJson.reply(health.state() == ClusterStatus.State.DOWN ? 503 : 200, health);
    }

    static HttpReply transfer(ClusterGateway cluster, HttpCall call) {
        Transfer request = ApiJson.read(call, Transfer.class);
        ShardId shard = ApiInput.required("shard", request.shard(), ShardId::new);
        call.require(AccessRole.OPERATOR, shard);
        NodeId target = request.node() == null
                ? successor(cluster.freshTopology(), shard)
                : ApiInput.required("node", request.node(), NodeId::new);
        cluster.change(call, admin -> admin.typed().transferLeadership(shard, target));
        return ApiJson.ok(new LeadershipView(shard.value(), target.value()));
    }

    static NodeId successor(TopologyView topology, ShardId id) {
        ShardView shard = topology.shard(id);
        return LeaderChoice.voluntary(shard.replicas().stream()
                        .filter(member -> member.health() == Health.HEALTHY
                                && !member.node().equals(shard.leader()))
                        .map(member -> new LeaderChoice.Contender(
                                new NodeId(member.node()),
                                member.role(),
                                LeaderChoice.Grade.FIT,
                                topology.node(new NodeId(member.node())).maintenance(),
                                Objects.requireNonNullElse(member.lagEntries(), Long.MAX_VALUE))))
                .stream()
                .findFirst()
                .orElseThrow(() -> new HttpProblem(
                        409,
                        "NO_CANDIDATE",
                        "shard " + id + " has no other voter that is healthy and not in maintenance"));
    }

    static HttpReply promote(ClusterGateway cluster, HttpCall call) {
        ShardId shard = confirmed(call, "what the primary has acknowledged and not sent will be lost");
        AdminReplies.Switchover report = cluster.change(call, admin -> {
            ReplicaStatus leader = admin.typed().leader(shard);
            if (leader.guarded() && leader.isStandby()) {
                call.require(ArbiterProtocol.TAKE_OVER.role());
                ArbiterAdmin.of(admin).promote(shard); // fences the primary first
            }
            return admin.typed().promoteStandby(shard);
        });
        long lsn = report.lsn();
        Long lost = report.primary()
                .map(primary -> Math.max(0, primary - (lsn - 1)))
                .orElse(null);
        return ApiJson.ok(
                new PromotionView(shard.value(), lsn, lost, report.diverged().orElse(false)));
    }

    static HttpReply demote(ClusterGateway cluster, HttpCall call) {
        ShardId shard = confirmed(call, "the shard will take no more writes");
        AdminReplies.Switchover report =
                cluster.change(call, admin -> admin.typed().demoteShard(shard));
        return ApiJson.ok(new PositionView(shard.value(), report.lsn(), report.notCarriedOver()));
    }

    private static ShardId confirmed(HttpCall call, String consequence) {
        Switchover request = ApiJson.read(call, Switchover.class);
        ShardId shard = ApiInput.required("shard", request.shard(), ShardId::new);
        call.require(AccessRole.OPERATOR, shard);
        ApiInput.requireConfirmed(request.confirm(), consequence);
        return shard;
    }

    static HttpReply addReplica(ClusterGateway cluster, HttpCall call) {
        NewReplica request = ApiJson.read(call, NewReplica.class);
        ShardId shard = ApiInput.required("shard", request.shard(), ShardId::new);
        Role role = ApiInput.oneOf("role", Objects.requireNonNullElse(request.role(), "voter"), ROLES);
        if ((request.node() == null) == (request.address() == null)) {
            throw HttpProblem.invalid("give either 'node' or 'address'");
        }
        String address = request.node() == null
                ? request.address()
                : addressOf(cluster, ApiInput.required("node", request.node(), NodeId::new));
        HttpProblem.validated(() -> NodeAddress.parse(address));
        return changeMembers(cluster, call, shard, admin -> admin.addPeer(shard, address, role));
    }

    /** The recorded address of a node that is down may belong to another node by now. */
    private static String addressOf(ClusterGateway cluster, NodeId id) {
        NodeView node = cluster.freshTopology().node(id);
        if (!node.reachable()) {
            throw new HttpProblem(503, "UNREACHABLE", "node " + id + " cannot be added: " + node.reason());
        }
        return node.address();
    }

    static HttpReply removeReplica(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        NodeId node = ApiInput.node(call);
        return changeMembers(cluster, call, shard, admin -> admin.removePeer(shard, node));
    }

    private static HttpReply changeMembers(
            ClusterGateway cluster, HttpCall call, ShardId shard, Consumer<ClusterAdmin> change) {
        return ApiJson.ok(cluster.change(call, admin -> {
            change.accept(admin);
            return MembersView.of(shard, admin.typed().leader(shard).peers());
        }));
    }
}
