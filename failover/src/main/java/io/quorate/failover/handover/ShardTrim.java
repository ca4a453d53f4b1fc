package io.quorate.failover.handover;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.replica.KvOwnership;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.OwnedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes a shard own the keys that its routes send to it. A split does that by itself from feature level 10 on, so this is for earlier
 * halves, for those made by hand, and for shards whose routes have changed. Blocking; every call may be repeated.
 */
public final class ShardTrim {
    private static final long REPORT_NANOS = 2_000_000_000;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final ShardLeader shard;
    private final Consumer<String> progress;

    public ShardTrim(ClusterAdmin admin, ShardId shard, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.shard = new ShardLeader(admin, shard);
        this.progress = progress;
    }

    /** Refuses and deletes the keys that the routes send to other shards, and returns those shards once the keys are gone. */
    public List<ShardId> run() {
        OwnedKeys before = checkedState().keys();
        ReplicaStatus leader = shard.describe();
        boolean isKv = KvOwnership.appliesTo(leader.application());
        if (!isKv) {
            TrimSupport.survey(calls, leader).objection().ifPresent(why -> {
                throw shard.refusal("cannot be trimmed: " + why);
            });
        }
        List<Route> routes = routes();
        if (routes.isEmpty()) {
            throw shard.refusal("is in no route, so nothing says which keys it owns; see 'quorate topology show'");
        }
        List<ShardId> others = routes.stream()
                .flatMap(route -> route.shards().stream())
                .filter(other -> !other.equals(shard.id))
                .distinct()
                .toList();
        others.forEach(this::checkServes);
        if (isKv && before.stage() != OwnedKeys.Stage.DROPPED) {
            drop(KeysCommand.of(Operation.DROP));
        }
        drop(new KeysCommand(Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(shard.id, routes))));
        return others;
    }

    private List<Route> routes() {
        return calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY).routes().values().stream()
                .filter(route -> route.shards().contains(shard.id))
                .toList();
    }

    /** Lets the shard take every key again. It deletes nothing, and keys that it has not dropped yet become readable. */
    public void acceptAll() {
        checkedState();
        shard.changeKeys(KeysCommand.of(Operation.ACCEPT_ALL));
    }

    /**
     * Lets the halves of a sealed shard drop each other's keys in the background, but only on the evidence that both have its whole log.
     *
     * @return a note for each half that keeps them
     */
    static List<String> afterSplit(ClusterAdmin admin, String application, List<ShardLeader> halves, LogState last) {
        boolean complete = halves.stream().allMatch(half -> half.exists() && isSuccessor(half.state(), last));
        List<String> notes = new ArrayList<>();
        for (ShardLeader half : halves) {
            boolean divided =
                    complete && !half.state().keys().rules().equals(last.keys().rules());
            if (!KvOwnership.appliesTo(application)) {
                new ShardTrim(admin, half.id, line -> {})
                        .startAfterSplit(divided)
                        .map(why ->
                                "shard " + half.id + " keeps the other half's data until you run 'quorate shards trim "
                                        + half.id + "': " + why)
                        .ifPresent(notes::add);
            } else if (divided) {
                half.changeKeys(KeysCommand.of(Operation.DROP));
            } else if (half.exists()) {
                notes.add(
                        "shard " + half.id
                                + " may still have the other half's keys; run 'quorate shards upgrade' and 'shards trim' for it");
            }
        }
        return notes;
    }

    /** Starts the trim of an application that has one, or returns why that has to wait. */
    private Optional<String> startAfterSplit(boolean divided) {
        if (!shard.exists()) {
            return Optional.empty();
        }
        TrimSupport support = Attempts.eventually(
                calls.deadline(),
                "the members of shard " + shard.id,
                () -> TrimSupport.survey(calls, shard.describe()));
        if (support.isAbsent()) {
            return Optional.empty();
        }
        if (!divided) {
            return Optional.of("the split was below feature level 10, or a half is incomplete");
        }
        // Unlike a kv shard, the parent took any key that a later route sent to it.
        OwnedKeys keys = shard.state().keys();
        if (!routes().stream().allMatch(route -> keys.ownsAllOf(route, shard.id))) {
            return Optional.of("a route sends it keys that an earlier split gave away");
        }
        Optional<String> objection = support.objection();
        if (objection.isEmpty()) {
            shard.changeKeys(KeysCommand.of(Operation.DROP));
        }
        return objection;
    }

    private static boolean isSuccessor(LogState half, LogState last) {
        return !half.standby() && ShardLeader.continues(half, last);
    }

    private LogState checkedState() {
        if (shard.id.equals(ShardId.METADATA)) {
            throw shard.refusal("holds the cluster's metadata, and keeps all its keys");
        }
        ReplicaStatus leader = calls.awaitLeaderOrMaster(shard.id, calls.deadline());
        if (leader.isMultiMaster()) {
            throw shard.refusal("cannot be trimmed; that needs Raft or Paxos");
        }
        LogState state = shard.state();
        if (state.standby()) {
            throw shard.refusal("is a standby; trim its primary");
        }
        if (state.featureLevel() < VersionSupport.OWNERSHIP) {
            throw shard.refusal("is at feature level " + state.featureLevel() + ", and this needs "
                    + VersionSupport.OWNERSHIP + "; run 'quorate shards upgrade'");
        }
        return state;
    }

    /** While another shard is lost or incomplete, this one may have the last copy of its keys. */
    private void checkServes(ShardId other) {
        if (!new ShardLeader(admin, other).exists()
                || calls.awaitLeaderOrMaster(other, calls.deadline()).isStandby()) {
            throw shard.refusal("may have the last copy of keys of shard " + other
                    + ", which is missing or a standby; restore or promote that first");
        }
    }

    private void drop(KeysCommand command) {
        shard.changeKeys(command);
        long deadline = calls.deadline();
        long reached = 0;
        while (true) {
            LogState now = Attempts.settled(
                    System.nanoTime() + REPORT_NANOS,
                    "the keys",
                    shard::state,
                    state -> state.keys().stage() != OwnedKeys.Stage.DROPPING);
            if (now.keys().stage() == OwnedKeys.Stage.KEPT) {
                throw shard.refusal("has stopped dropping keys, because a step was skipped; repeat the command");
            }
            if (now.keys().stage() == OwnedKeys.Stage.DROPPED) {
                return;
            }
            deadline = now.lsn() > reached ? calls.deadline() : deadline;
            reached = now.lsn();
            if (ClusterCalls.remaining(deadline).isZero()) {
                throw new AdminException(
                        "BEHIND",
                        "shard " + shard.id
                                + " has stopped dropping keys, and continues once it takes writes; see 'quorate status'");
            }
            progress.accept("shard " + shard.id + " is dropping keys, at entry " + reached);
        }
    }
}
