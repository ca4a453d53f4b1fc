package io.quorate.failover.execute;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.ShardConfiguration;
import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.statemachine.node.ShardMove;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out one action with the operators' workflows. Blocking and interruptible; every action can be repeated. */
final class ActionRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ActionRunner.class);

    /** While a newcomer catches up, this counts from its last progress. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final FailoverStore store;
    private final PlannerInput seen;
    private final FailoverAction action;
    private final FailoverDecision decision;
    private final ClusterAdmin admin;
    private final ClusterCalls calls;

    ActionRunner(ModuleContext node, FailoverStore store, PlannerInput seen, FailoverAction action) {
        this.store = store;
        this.seen = seen;
        this.action = action;
        this.decision = FailoverDecision.begin(action, node.self().node(), Instant.now());
        this.admin = NodeModules.admin(node, TIMEOUT, this::progress);
        this.calls = NodeModules.calls(admin);
        calls.sendAs(node.self());
    }

    private void progress(String line) {
        log.debug("[{}] {}: {}", decision.planner(), action.subject(), line);
    }

    void run() {
        switch (action.kind()) {
            case MOVE_LEADER -> moveLeader();
            case REPLACE, FILL_VACANCY -> addMember();
            case WITHDRAW -> withdraw();
            case DELETE_REPLICA -> deleteReplica();
            case REBUILD_STRIPES -> confirm(this::stopChunks);
            case RESTORE_CHUNK_USE -> confirm(this::restoreChunks);
            case REMOVE_NODE -> removeNode();
            default -> throw new AssertionError("unhandled: " + action.kind());
        }
    }

    /** Makes a change of the ledger only if this node still leads, and the decision's premises still hold. */
    private FailoverLedger confirm(Consumer<FailoverTransaction> change) {
        return store.update(now -> {
            if (!now.policy().equals(seen.policy())
                    || !now.ledger().openFor(action).equals(seen.ledger().openFor(action))) {
                throw new AdminException(AdminError.CONFLICT, "the failover state has changed since the decision");
            }
            change.accept(now);
        });
    }

    private FailoverLedger confirm() {
        return confirm(now -> {});
    }

    private ShardMembers expected() {
        ShardConfiguration shard = action.shard().orElseThrow();
        return new ShardMembers(shard.id(), shard.generation(), Set.copyOf(shard.members()));
    }

    private ShardMembers currentMembers() {
        return ShardMove.members(admin, expected().shard());
    }

    private void checkUnchanged(ShardMembers actual) {
        if (!actual.equals(expected())) {
            throw new AdminException(
                    AdminError.MEMBERS_CHANGED,
                    "the members of " + action.subject() + " have changed since the decision");
        }
    }

    /** Asks only the leader that the planner saw. It does not use the metadata shard, whose leader may be the node with the hung disk. */
    private void moveLeader() {
        ShardId shard = expected().shard();
        String address = expected().on(action.peer().node()).orElseThrow().address();
        ReplicaStatus leader = calls.replicaOn(shard, address)
                .filter(status -> status.leads() && status.self().equals(action.peer()))
                .orElseThrow(() -> new AdminException(
                        AdminError.NOT_LEADER,
                        action.peer().node() + " no longer leads the shard, or does not answer"));
        checkUnchanged(new ShardMembers(shard, leader.generation(), Set.copyOf(leader.peers())));
        Peer target = action.target().orElseThrow();
        MemberOps.Transfer arguments = new MemberOps.Transfer(shard, target.id(), TRANSFER_TIMEOUT.toMillis());
        try {
            calls.call(address, MemberOps.TRANSFER, arguments, TRANSFER_TIMEOUT.plusSeconds(1));
        } catch (AdminException unconfirmed) {
            if (calls.replicaOn(shard, target).filter(ReplicaStatus::leads).isEmpty()) {
                throw unconfirmed;
            }
        }
    }

    /** A withdrawal restores the old members, so the condition on them alone would let a deposed planner add its newcomer again. */
    private FailoverDecision fencedBy(FailoverLedger ledger) {
        FailoverDecision open = ledger.openFor(action).orElseThrow();
        calls.fenceChanges(() -> {
            store.checkOpen(open);
            checkSourceOfMove();
        });
        return open;
    }

    /** A gossip replica that is down may have the only copy of some writes, which a rebalance must not give up. */
    private void checkSourceOfMove() {
        if (!RebalanceForecast.isMove(action)
                || seen.cluster().shards().stream()
                        .noneMatch(shard -> shard.multiMaster()
                                && shard.id().equals(expected().shard()))) {
            return;
        }
        Optional<Peer> source = currentMembers().on(action.peer().node());
        if (source.isPresent()
                && calls.replicaOn(expected().shard(), source.get()).isEmpty()) {
            throw new AdminException(
                    AdminError.FAILED, action.peer().node() + " does not answer, so it keeps its replica");
        }
    }

    private void addMember() {
        FailoverDecision open = fencedBy(confirm(now -> now.apply(now.ledger().begin(decision))));
        Peer target = action.target().orElseThrow();
        PeerId found = calls.eventually(
                        calls.deadline(),
                        "node " + target.id().node(),
                        () -> calls.call(target.address(), NodeOps.HELLO, EMPTY))
                .peer();
        if (!found.equals(target.id())) {
            throw new AdminException(
                    AdminError.UNKNOWN_PEER, found + " answers at " + target.address() + " instead of " + target.id());
        }
        if (expected().on(target.id().node()).isEmpty()) {
            // The planner withdraws an addition that has failed, and then chooses another node.
            new DiskRoom(calls).objection(expected().shard(), target).ifPresent(objection -> {
                throw new AdminException(AdminError.DISK_FULL, objection);
            });
        }
        conclude(
                open,
                action.kind() == Kind.REPLACE
                        ? admin.replacePeer(expected(), action.peer().node(), target.address())
                        : admin.addPeer(expected(), target.address(), target.role()));
    }

    private void withdraw() {
        FailoverDecision open = fencedBy(confirm());
        ShardMembers members = currentMembers();
        checkUnchanged(members);
        PeerId target = action.target().orElseThrow().id();
        if (FailoverLedger.removesTarget(open, action.shard().orElseThrow())
                && (members.peers().stream().map(Peer::id).anyMatch(target::equals) || isOutsider(target))) {
            members = ShardMove.drop(admin, members, target.node());
        } else if (isOutsider(action.peer())) {
            members = ShardMove.drop(admin, members, action.peer().node());
        }
        conclude(open, members);
    }

    private void conclude(FailoverDecision open, ShardMembers members) {
        ShardConfiguration result =
                new ShardConfiguration(members.shard(), members.generation(), List.copyOf(members.peers()));
        boolean deleted = RebalanceForecast.isMove(action) && isDeleted();
        store.update(now -> {
            now.apply(now.ledger().conclude(open, result, action.reason(), Instant.now()));
            if (deleted) {
                now.setLedger(now.ledger().withStale(action.peer(), result.id(), false));
            }
        });
    }

    private boolean isDeleted() {
        try {
            checkDeleted();
            return true;
        } catch (AdminException unconfirmed) {
            return false; // The ledger keeps the replica as stale.
        }
    }

    /** Returns true for a peer that the cluster has, and whose node is not among the expected members. */
    private boolean isOutsider(PeerId peer) {
        return expected().on(peer.node()).isEmpty()
                && seen.cluster().nodes().stream().anyMatch(node -> node.peer().equals(peer));
    }

    private void deleteReplica() {
        confirm();
        checkUnchanged(currentMembers());
        if (isOutsider(action.peer())) {
            ShardMove.drop(admin, expected(), action.peer().node());
            checkDeleted();
        }
        store.update(now ->
                now.setLedger(now.ledger().withStale(action.peer(), expected().shard(), false)));
    }

    /** The removal succeeds even if the node cannot be told. */
    private void checkDeleted() {
        ShardId shard = expected().shard();
        String address = seen.health().node(action.peer()).orElseThrow().address();
        NodeStatus status = calls.call(address, StatusRequest.STATUS, StatusRequest.of(shard));
        if (status.replica(shard).isPresent()) {
            throw new AdminException(AdminError.FAILED, action.peer().node() + " still has its replica");
        }
    }

    private void stopChunks(FailoverTransaction now) {
        ChunkUse before = now.setChunkUse(action.peer(), ChunkUse.NONE);
        if (before != ChunkUse.NONE) {
            now.setLedger(now.ledger().withRebuilding(action.peer(), Optional.of(before.toString())));
        }
    }

    private void restoreChunks(FailoverTransaction now) {
        Optional.ofNullable(now.ledger().rebuilding().get(action.peer()))
                .ifPresent(use -> now.setChunkUse(action.peer(), ChunkUse.parse(use)));
        now.setLedger(now.ledger().withRebuilding(action.peer(), Optional.empty()));
    }

    private void removeNode() {
        confirm();
        new NodeRemoval(calls, this::progress).removeFailed(action.peer(), calls.deadline());
    }

    /** Adds the result to the history, on whichever node leads by now. Replacements enter the history through the ledger instead. */
    void record(Outcome outcome, String detail) {
        if (action.addsMember() || action.kind() == Kind.WITHDRAW) {
            return;
        }
        try {
            calls.onMetadata(
                    FailoverModule.RECORD, FailoverJson.writeDecision(decision.end(outcome, detail, Instant.now())));
        } catch (AdminException e) {
            log.warn(
                    "[{}] the failover history may lack '{}': {}",
                    decision.planner(),
                    action.summary(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        admin.close();
    }
}
