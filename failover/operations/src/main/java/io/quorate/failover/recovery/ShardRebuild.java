package io.quorate.failover.recovery;

import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.failover.recovery.plan.ShardRemains;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.recovery.CombinedLog;
import io.quorate.wal.recovery.ReadableLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Brings back a Raft or Paxos shard that has no majority because its replicas are damaged. It is a {@linkplain ClusterRecovery recovery}
 * in which no node is lost, and whose log is combined from the intact parts of all replicas. Calls block; after any failure, plan and run
 * again.
 */
public final class ShardRebuild {

    /**
     * What a rebuild would do.
     *
     * @param log what the first member of the next generation applies to its checkpoint; empty if an earlier run has done that
     * @param leftOut the number of indices from the first entry that no replica can read to the end of the log
     */
    public record Plan(ShardRecovery shard, CombinedLog log, long leftOut) {}

    /** A replica from whose checkpoint the next generation could begin. */
    private record Source(PeerId peer, CombinedLog log, long epoch, long index) {}

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Consumer<String> progress;

    /** Uses an admin, which the caller closes. */
    public ShardRebuild(ClusterAdmin admin, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.progress = progress;
    }

    /** Reads all replicas of a shard, and changes nothing. */
    public Plan plan(ShardId name) {
        ShardDescriptor old = admin.find(name);
        if (name.equals(ShardId.METADATA) || old.consensus().isMultiMaster()) {
            throw refused(
                    "only a Raft or Paxos shard other than meta can be rebuilt this way; see 'quorate recover --help'");
        }
        Survivors census = SurvivorCensus.take(calls, Set.of());
        if (census.remainsOf(name).recorded().isEmpty()) {
            throw refused("shard " + name + " is being removed");
        }
        Optional<ShardRecovery> begun = unfinished(census.plan(Set.of()), name);
        if (begun.filter(found -> found.shard().generation().equals(old.generation()))
                .isPresent()) {
            return new Plan(begun.get(), new CombinedLog(List.of()), 0);
        }
        Map<PeerId, ReadableLog> logs = read(census, old);
        Map<String, List<CombinedLog.Span>> spans = new HashMap<>();
        logs.forEach((peer, log) -> spans.put(census.addressOf(peer), log.spans()));
        CombinedLog combined = CombinedLog.of(spans);
        Optional<Source> source = logs.keySet().stream()
                .filter(peer -> begun.map(found -> found.shard().peers().get(0).id())
                        .orElse(peer)
                        .equals(peer))
                .flatMap(peer -> logs.get(peer).start().map(start -> sourceOf(peer, start, combined)).stream())
                .filter(found -> found.index >= 0)
                .max(Comparator.comparingLong(Source::epoch).thenComparingLong(Source::index));
        return new Plan(
                begun.orElseGet(() -> decide(census, name, logs, source)),
                source.map(Source::log).orElse(new CombinedLog(List.of())),
                source.map(found -> Math.max(0, combined.last() - found.index)).orElse(0L));
    }

    private static Optional<ShardRecovery> unfinished(RecoveryPlan plan, ShardId name) {
        List<ShardRecovery> rebuilt = plan.shards(Treatment.REBUILD);
        rebuilt.stream().filter(shard -> !shard.name().equals(name)).findFirst().ifPresent(other -> {
            throw refused(
                    "the recovery of shard " + other.name() + " has not finished; repeat the command that began it");
        });
        return rebuilt.stream().findFirst();
    }

    private Map<PeerId, ReadableLog> read(Survivors census, ShardDescriptor shard) {
        Map<PeerId, ReadableLog> logs = new TreeMap<>();
        for (Peer node : census.all()) {
            progress.accept("reading what node " + node.id().node() + " has of shard " + shard.shard());
            RecoveryProtocol.Reading request = new RecoveryProtocol.Reading(shard, Optional.of(node.id()));
            calls.call(node, RecoveryProtocol.READ, request, AdminProtocol.MOST_TIMEOUT)
                    .log()
                    .ifPresent(log -> logs.put(node.id(), log));
        }
        return logs;
    }

    private static Source sourceOf(PeerId peer, ReadableLog.Start start, CombinedLog combined) {
        CombinedLog log = combined.after(start.epoch(), start.index());
        List<CombinedLog.Piece> pieces = log.pieces();
        return pieces.isEmpty()
                ? new Source(peer, log, start.epoch(), start.index())
                : new Source(peer, log, pieces.get(pieces.size() - 1).span().epoch(), log.last());
    }

    private static ShardRecovery decide(
            Survivors census, ShardId name, Map<PeerId, ReadableLog> logs, Optional<Source> source) {
        ShardRemains remains = census.remainsOf(name);
        if (remains.hasMajority() || logs.values().stream().noneMatch(ReadableLog::damaged)) {
            throw refused(
                    "shard " + name
                            + " has not lost its majority to damage; run 'quorate repair'. If its only replica is damaged and still runs, restart that node, and repeat this command");
        }
        PeerId first = source.map(Source::peer)
                .orElseThrow(() -> refused("no replica of shard " + name
                        + " has an intact checkpoint or the beginning of the log; restore it from a backup"));
        ShardRecovery next =
                remains.rebuildFrom(first, census.all().stream().collect(Collectors.toMap(Peer::id, Peer::address)));
        List<String> warnings = new ArrayList<>(next.warnings());
        warnings.add(
                "a standby or an archive of this shard may have writes that no replica can read; a promotion or a restore keeps"
                        + " them, but after this rebuild it receives nothing more, and has their only copy");
        warnings.add("if the shard has an arbiter, check it afterwards, because the entry that set it may be left out");
        return new ShardRecovery(next.treatment(), next.shard(), next.copies(), warnings);
    }

    private static AdminException refused(String why) {
        return new AdminException(AdminError.REFUSED, why);
    }

    /** Carries out a plan, which cannot be undone. A replica whose writes are not all in the next generation stays set aside. */
    public RecoveryResult run(Plan confirmed) {
        ShardId name = confirmed.shard().name();
        if (!plan(name).equals(confirmed)) {
            throw new AdminException(
                    AdminError.PLAN_CHANGED, "shard " + name + " has changed since the plan was made; repeat this");
        }
        Survivors census = SurvivorCensus.take(calls, Set.of());
        RecoveryPlan all = census.plan(Set.of());
        RecoveryPlan plan = new RecoveryPlan(
                Set.of(), all.lost(), all.survivors(), List.of(all.shards().get(0), confirmed.shard()));
        return new RecoveryRun(admin, census, plan, progress)
                .combining(confirmed.log())
                .run();
    }
}
