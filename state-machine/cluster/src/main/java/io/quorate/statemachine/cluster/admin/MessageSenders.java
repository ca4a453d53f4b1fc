package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.PendingOps.Sender;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.topology.route.SendingRoutes;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The shards of a cluster that may send messages. It guards their routes, so that each message keeps its one destination. Blocking. */
public final class MessageSenders {
    private final ClusterCalls calls;
    private final Map<ShardId, ShardDescriptor> shards = new TreeMap<>();

    public MessageSenders(ClusterCalls calls) {
        this.calls = calls;
        calls.shards(calls.deadline()).stream()
                .filter(record -> record.state() == ShardRecord.State.ACTIVE && !record.split())
                .map(ShardRecord::descriptor)
                .filter(MessageSenders::maySend)
                .forEach(shard -> shards.put(shard.shard(), shard));
    }

    public static boolean maySend(ShardDescriptor shard) {
        return !EngineChecks.isBuiltIn(shard.application())
                && !shard.consensus().isMultiMaster();
    }

    Optional<ShardDescriptor> find(ShardId shard) {
        return Optional.ofNullable(shards.get(shard));
    }

    /**
     * Checks a change of the routes. A shard that has sent to itself so far claims its keys now, so that no courier with the old routes can
     * deliver the others' keys there.
     *
     * @throws AdminException {@code REFUSED} if the change would divert messages, or a shard that may send them does not answer
     */
    public void prepare(Map<String, Route> before, Map<String, Route> after, Consumer<String> progress) {
        for (ShardId shard : shards.keySet()) {
            Optional<String> conflict = new SendingRoutes(shard, before).conflictAfter(new SendingRoutes(shard, after));
            conflict.or(() -> SendingRoutes.diversion(shard, before, after, shards.keySet()))
                    .ifPresent(why -> {
                        Sender sender = count(shard, Optional.empty())
                                .orElseThrow(
                                        () -> new AdminException(
                                                AdminError.REFUSED,
                                                "shard " + shard
                                                        + " does not answer, and this change would divert any messages that it sends; start it or remove it first"));
                        if (sender.inUse() && (conflict.isPresent() || !sender.standby())) {
                            throw new AdminException(AdminError.REFUSED, why);
                        }
                    });
        }
        for (ShardId shard : shards.keySet()) {
            if (new SendingRoutes(shard, before).byName().isEmpty()
                    && new SendingRoutes(shard, after)
                            .route()
                            .filter(route -> route.shards().size() > 1)
                            .flatMap(route -> count(shard, Optional.empty()))
                            .filter(sender -> sender.sentToItself() && !sender.standby())
                            .isPresent()
                    && !new KeyClaims(calls, progress).claim(shard, after.values())) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "shard " + shard
                                + " has sent its messages to itself, and holds data of keys whose messages the route would send elsewhere."
                                + " Declare a route with this shard alone, and divide it with 'quorate shards split'");
            }
        }
    }

    /** Returns empty if no replica tells. */
    Optional<Sender> count(ShardId shard, Optional<Route> route) {
        try {
            return Optional.of(ask(PendingOps.COUNT, new PendingOps.Count(shard, route)));
        } catch (AdminException silent) {
            return Optional.empty();
        }
    }

    /**
     * What a shard tells of its messages.
     *
     * @param sender empty if no replica tells
     * @param fromLeader false if the replica that tells may lack the latest messages
     * @param denied true if the caller may not read the shard
     */
    record Answer(Optional<Sender> sender, boolean fromLeader, boolean denied) {}

    Answer survey(ShardId shard, Route route) {
        List<Member> members = members(shard);
        try {
            Sender sender = ask(members, PendingOps.COUNT, new PendingOps.Count(shard, Optional.of(route)));
            return new Answer(
                    Optional.of(sender),
                    members.stream().anyMatch(member -> member.status().leads()),
                    false);
        } catch (AdminException e) {
            return new Answer(Optional.empty(), false, e.kind() == AdminError.PERMISSION_DENIED);
        }
    }

    /** Returns true for a copy that was restored beside its original, and has taken no shard's place. */
    boolean isIndependentCopy(ShardId shard) {
        return members(shard).stream()
                .flatMap(member -> member.status().history().map(LogHistory::decode).stream())
                .anyMatch(history -> history.lives().stream().anyMatch(LogLife::besides));
    }

    private record Member(Peer peer, ReplicaStatus status) {}

    private List<Member> members(ShardId shard) {
        return shards.get(shard).peers().stream()
                .filter(peer -> peer.role().holdsData())
                .flatMap(peer -> calls.replicaOn(shard, peer).map(status -> new Member(peer, status)).stream())
                .toList();
    }

    /** Asks the leader or, because a shard is often removed for lack of one, the member that has applied the most. */
    <Q extends ShardRequest, R> R ask(AdminOperation<Q, R> operation, Q request) {
        return ask(members(request.shard()), operation, request);
    }

    private <Q extends ShardRequest, R> R ask(List<Member> members, AdminOperation<Q, R> operation, Q request) {
        Member best = members.stream()
                .max(Comparator.comparingLong((Member it) -> it.status().appliedLsn())
                        .thenComparing(it -> it.status().leads()))
                .orElseThrow(() ->
                        new AdminException(AdminError.FAILED, "no replica of shard " + request.shard() + " answers"));
        return calls.call(best.peer(), operation, request, calls.timeout());
    }
}
