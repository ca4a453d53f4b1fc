package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the shards of routes their keys, so that they refuse those of other shards as the halves of a split do. It deletes nothing: a
 * shard that holds data of such keys stays as it was. Only an application that names its keys and trims takes part. Blocking; every call
 * may be repeated.
 */
public final class KeyClaims {
    private static final long REPORT_NANOS = 2_000_000_000;

    private final ClusterCalls calls;
    private final Consumer<String> progress;

    public KeyClaims(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.progress = progress;
    }

    /** Begins the claims of those shards of these routes that can make one. The shards finish them by themselves. */
    public void beginAll(Collection<Route> changed) {
        List<ShardId> named = changed.stream()
                .map(Route::shards)
                .filter(shards -> shards.size() > 1)
                .flatMap(List::stream)
                .toList();
        if (named.isEmpty()) {
            return;
        }
        Collection<Route> routes = routes();
        calls.shards(calls.deadline()).stream()
                .filter(record -> record.state() == ShardInfo.State.ACTIVE)
                .map(ShardRecord::descriptor)
                .filter(shard -> named.contains(shard.shard())
                        && !EngineChecks.isBuiltIn(shard.application())
                        && !shard.consensus().isMultiMaster())
                .forEach(shard -> {
                    LogState state = state(shard.shard());
                    state.keys()
                            .missingRule(shard.shard(), routes)
                            .filter(rule -> obstacle(shard.shard(), state).isEmpty())
                            .ifPresent(rule -> begin(shard.shard(), rule));
                });
    }

    /**
     * Makes one shard's claim, and waits for its end.
     *
     * @throws AdminException {@code REFUSED} if the shard cannot make one, and {@code FAILED} if it holds data of other shards
     */
    public void run(ShardId shard) {
        Collection<Route> routes = routes();
        if (routes.stream().noneMatch(route -> route.shards().contains(shard))) {
            throw refusal(shard, "is in no route, so nothing says which keys it owns; see 'quorate topology show'");
        } else if (calls.awaitLeaderOrMaster(shard, calls.deadline()).isMultiMaster()) {
            throw refusal(shard, "uses gossip, and this needs Raft or Paxos");
        }
        if (!claim(shard, routes)) {
            throw new AdminException(
                    AdminError.FAILED,
                    "shard " + shard
                            + " holds data of keys that its routes send to other shards, so it stays as it was, and nothing was deleted."
                            + " Stop its writers, deliver its events, save each table with 'quorate tables export "
                            + shard
                            + " TABLE --save FILE', and import the files through the route, which needs allowImports(). An import"
                            + " sets no timers and overwrites no row, so set the timers again, and merge the rows that both shards have."
                            + " Only then 'quorate shards trim "
                            + shard + "' drops that data here");
        }
    }

    /** Returns false if the shard holds data of keys that these routes send elsewhere. */
    boolean claim(ShardId shard, Collection<Route> routes) {
        LogState state = awaitCheck(shard);
        Optional<OwnedKeys.Rule> rule = state.keys().missingRule(shard, routes);
        if (rule.isEmpty()) {
            return true;
        }
        obstacle(shard, state).ifPresent(why -> {
            throw refusal(shard, why);
        });
        begin(shard, rule.get());
        return awaitCheck(shard).keys().missingRule(shard, routes).isEmpty();
    }

    private Optional<String> obstacle(ShardId shard, LogState state) {
        if (!state.namesKeys().orElse(false)) {
            return Optional.of("has an application that does not name its keys; see 'quorate shards trim'");
        } else if (state.standby()) {
            return Optional.of("is a standby, and gets its keys from its primary");
        } else if (state.featureLevel() < VersionSupport.CLAIMS) {
            return Optional.of("is at feature level " + state.featureLevel() + ", and this needs "
                    + VersionSupport.CLAIMS + "; run 'quorate shards upgrade'");
        } else if (state.keys().stage() != OwnedKeys.Stage.DROPPED) {
            return Optional.of("has an unfinished trim; wait for it, or run 'quorate shards trim'");
        }
        ReplicaStatus leader = calls.awaitLeader(shard, calls.deadline());
        int version = leader.versions().map(LogVersions::applyVersion).orElse(1);
        return leader.peers().stream()
                .filter(peer -> peer.role().holdsData() && lacksTrim(peer, shard, version))
                .findFirst()
                .map(peer -> "cannot look through its data, because the application on node "
                        + peer.id().node() + " has no trim at apply version " + version);
    }

    /** The apply version vouches for a member that does not answer. */
    private boolean lacksTrim(Peer member, ShardId shard, int version) {
        try {
            return calls.call(member, HandOverOps.TRIMS, new LogOps.Of(shard), ClusterCalls.STEP)
                    .sinceVersion()
                    .filter(since -> since <= version)
                    .isEmpty();
        } catch (AdminException silent) {
            Attempts.rethrowIfDenied(silent);
            return false;
        }
    }

    private void begin(ShardId shard, OwnedKeys.Rule rule) {
        KeysCommand claim = new KeysCommand(KeysCommand.Operation.CLAIM, Optional.of(rule));
        calls.onLeader(HandOverOps.CHANGE_KEYS, new HandOverOps.ChangeKeys(shard, claim.encode()));
    }

    private LogState awaitCheck(ShardId shard) {
        long deadline = calls.deadline();
        long reached = 0;
        while (true) {
            LogState now = Attempts.settled(
                    System.nanoTime() + REPORT_NANOS,
                    "the keys",
                    () -> state(shard),
                    state -> state.keys().stage() != OwnedKeys.Stage.CHECKING);
            if (now.keys().stage() != OwnedKeys.Stage.CHECKING) {
                return now;
            }
            deadline = now.lsn() > reached ? calls.deadline() : deadline;
            reached = now.lsn();
            if (ClusterCalls.remaining(deadline).isZero()) {
                throw new AdminException(
                        AdminError.BEHIND,
                        "shard " + shard
                                + " has stopped checking its data, and continues once it takes writes; see 'quorate status'");
            }
            progress.accept("shard " + shard + " is checking its data, at entry " + reached);
        }
    }

    private Collection<Route> routes() {
        return calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY).routes().values();
    }

    private LogState state(ShardId shard) {
        return calls.onLeader(HandOverOps.STATE, new LogOps.Of(shard));
    }

    private static AdminException refusal(ShardId shard, String why) {
        return new AdminException(AdminError.REFUSED, "shard " + shard + " " + why);
    }
}
