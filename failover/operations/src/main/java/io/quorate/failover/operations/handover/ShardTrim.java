package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.poll;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.say;

import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.OwnedKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes a shard own the keys that its routes send to it. A split does that by itself from feature level 10 on, so this is for earlier
 * halves, for those made by hand, and for shards whose routes have changed. Blocking; every call may be repeated.
 */
public final class ShardTrim {
    private static final long REPORT_NANOS = 2_000_000_000;

    private final ClusterPort cluster;
    private final ClusterCalls calls;
    private final ShardLeader shard;
    private final Consumer<String> progress;

    public ShardTrim(ClusterAdmin admin, ShardId shard, Consumer<String> progress) {
        this.cluster = new AdminPort(admin, progress);
        this.calls = NodeModules.calls(admin);
        this.shard = new ShardLeader(cluster, shard);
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
        List<Route> routes = List.copyOf(shard.routes().values());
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

    /** Lets the shard take every key again. It deletes nothing, and keys that it has not dropped yet become readable. */
    public void acceptAll() {
        checkedState();
        shard.changeKeys(KeysCommand.of(Operation.ACCEPT_ALL));
    }

    /** Refuses a split whose halves would keep each other's data, because a read of all shards would then see it twice. */
    static void requireBeforeSplit(ClusterPort cluster, ShardLeader shard, String application) {
        if (KvOwnership.appliesTo(application)) {
            return;
        }
        int level = shard.state().featureLevel();
        Optional<String> objection = level < VersionSupport.OWNERSHIP
                ? Optional.of("it is at feature level " + level + "; run 'quorate shards upgrade'")
                : cluster.trimSupport(shard.id).objection();
        objection.ifPresent(why -> {
            throw shard.refusal("cannot be split, because both halves would keep all its data: " + why);
        });
    }

    /**
     * Lets the halves of a sealed shard drop each other's keys in the background, but only on the evidence that both have its whole log.
     *
     * @param notes receives a note for each half that keeps them
     */
    static Work afterSplit(
            ClusterPort cluster, String application, List<ShardLeader> halves, LogState last, Consumer<String> notes) {
        return read(() -> {
            boolean complete = halves.stream().allMatch(half -> half.exists() && isSuccessor(half.state(), last));
            Work start = each(halves, half -> {
                boolean divided = complete
                        && !half.state().keys().rules().equals(last.keys().rules());
                if (!KvOwnership.appliesTo(application)) {
                    return trimApplication(cluster, half, divided, notes);
                }
                if (!divided && half.exists()) {
                    notes.accept(
                            "shard " + half.id
                                    + " may still have the other half's keys; run 'quorate shards upgrade' and 'shards trim' for it");
                }
                return divided ? startDrop(half) : NOTHING;
            });
            // A kv half hides the other's keys by itself, but another application may show them until they are gone.
            return KvOwnership.appliesTo(application)
                    ? start
                    : all(start, each(halves, half -> half.exists() ? awaitDrop(cluster, half, 0, notes) : NOTHING));
        });
    }

    /** Waits for as long as the trim advances. */
    private static Work awaitDrop(ClusterPort cluster, ShardLeader half, long reached, Consumer<String> notes) {
        Predicate<LogState> ended = state -> state.keys().stage() != OwnedKeys.Stage.DROPPING;
        return poll(cluster.timeout().toNanos(), half::state, ended, state -> {
            if (ended.test(state)) {
                return NOTHING;
            }
            if (state.lsn() > reached) {
                return say(
                        "shard " + half.id + " is dropping the other half's data",
                        awaitDrop(cluster, half, state.lsn(), notes));
            }
            notes.accept("shard " + half.id + " has stopped dropping the other half's data; see 'quorate status'");
            return NOTHING;
        });
    }

    /** Starts the trim of an application that has one, or notes why that has to wait. */
    private static Work trimApplication(
            ClusterPort cluster, ShardLeader half, boolean divided, Consumer<String> notes) {
        if (!half.exists()) {
            return NOTHING;
        }
        TrimSupport support = cluster.trimSupport(half.id);
        Optional<String> objection = divided
                ? foreignRoute(half).or(support::objection)
                : Optional.of("the split was below feature level 10, or a half is incomplete");
        objection.ifPresent(why -> notes.accept("shard " + half.id
                + " keeps the other half's data until you run 'quorate shards trim " + half.id + "': " + why));
        return objection.isEmpty() ? startDrop(half) : NOTHING;
    }

    /** Unlike a kv shard, the parent took any key that a later route sent to it. */
    private static Optional<String> foreignRoute(ShardLeader half) {
        OwnedKeys keys = half.state().keys();
        return half.routes().values().stream().allMatch(route -> keys.ownsAllOf(route, half.id))
                ? Optional.empty()
                : Optional.of("a route sends it keys that an earlier split gave away");
    }

    private static Work startDrop(ShardLeader half) {
        return change(() -> half.changeKeys(KeysCommand.of(Operation.DROP)));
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
        if (!new ShardLeader(cluster, other).exists()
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
                        AdminError.BEHIND,
                        "shard " + shard.id
                                + " has stopped dropping keys, and continues once it takes writes; see 'quorate status'");
            }
            progress.accept("shard " + shard.id + " is dropping keys, at entry " + reached);
        }
    }
}
