package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.measure.PutLoad;
import io.quorate.bench.quorate.StatelessNode;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.raft.RatisSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** States what the systems of a comparison have in common, and where they differ. */
public final class CompareConditions {
    private CompareConditions() {}

    public static List<String> of(ComparePlan plan, List<ComparedSystem> systems) throws IOException {
        List<String> conditions = new ArrayList<>();
        conditions.add(text(
                "Load: three servers and a new load generator share this machine. One client puts %d random bytes under one of %,d keys,"
                        + " starting from an empty store. A majority syncs each write, and the leader applies it, before the answer. The cold phase lasts"
                        + " %.0f s and the other loads %.0f s each.",
                PutLoad.VALUE_BYTES, plan.keys(), plan.coldMillis() / 1e3, plan.warmMillis() / 1e3));
        if (plan.tls()) {
            conditions.add(
                    "TLS: servers and client show each other certificates with P-256 keys. Quorate also checks each caller's role.");
        }
        if (plan.roundTripMillis() > 0) {
            conditions.add(text(
                    "Network: a round trip between servers takes %d ms more, in a relay that shares the machine. The client reaches each server directly.",
                    plan.roundTripMillis()));
        }
        conditions.addAll(ofOptionalPhases(plan));
        conditions.add(text(
                "Gaps: the longest time between two acknowledgements in a round, with a write every millisecond. Kills are at least %.0f s"
                        + " apart, and each waits until the restarted server has caught up.",
                plan.killIntervalMillis() / 1e3));
        conditions.add(text(
                "Election timeouts: Quorate's preset has %d to %d ms, and its followers also react to a broken connection. SOFAJRaft and"
                        + " etcd wait at least %,d ms (--peer-election-timeout; their default is 1,000), so their gaps after a kill mostly show that setting.",
                RatisSettings.lan().electionTimeoutMin().toMillis(),
                RatisSettings.lan().electionTimeoutMax().toMillis(),
                plan.peerElectionMillis()));
        conditions.add(
                "Sessions: Quorate's public client uses gRPC, checksums and sessions, so a retry is applied once. The clients of the other"
                        + " systems have no sessions, and poll for a new leader every 2 ms.");
        conditions.add(
                "Quorate: default settings, and a metadata shard beside the measured one, whose creation runs some code before the cold phase."
                        + " It stores its position and sessions in RocksDB even with the state machine 'none'. JVM options: "
                        + nodeOptions(plan.nodeJvmArgs()) + ".");
        if (systems.contains(ComparedSystem.RAFT_GRPC)) {
            conditions.add("raft-grpc: Raft with 'frames: false', so the streams of nodes and client stay on gRPC.");
        }
        if (systems.contains(ComparedSystem.SOFAJRAFT)) {
            conditions.add("SOFAJRaft "
                    + PeerServers.jraftVersion(Path.of(plan.peers())).orElseThrow()
                    + ": default settings, except that it syncs votes and takes a snapshot every minute (Quorate also takes one by log size). It has"
                    + " no client protocol, so clients use a pipelined TCP front end. Its state machine uses the RocksDB release that SOFAJRaft"
                    + " depends on, with Quorate's tuning (but unpaced compactions), batched writes and no WAL. JVM options: "
                    + String.join(" ", plan.jvmArgs())
                    + ", without an application class archive.");
        }
        if (systems.contains(ComparedSystem.ETCD)) {
            conditions.add(
                    "etcd " + PeerServers.etcdVersion().orElseThrow()
                            + ": default settings, with pre-vote and a quota of 8 GiB. It takes one"
                            + " gRPC call for each put, and keeps every revision in its own synced store instead of RocksDB, so it does more work than the"
                            + " others. It has no heap limit and no JIT compiler, but its Java client must warm up and takes much of the CPU time.");
        }
        return conditions;
    }

    /** States how systems share the machine when all their servers are up at once. */
    public static String ofTurns(long leadInMillis) {
        return text(
                "Turns: the systems took turns at each warm-up, window and kill, while the servers of the others ran without load. Each window"
                        + " followed %.1f s of unmeasured load.",
                leadInMillis / 1e3);
    }

    private static List<String> ofOptionalPhases(ComparePlan plan) {
        List<String> conditions = new ArrayList<>();
        if (plan.phases().contains(ComparePhase.WARM)) {
            conditions.add(text(
                    "Warm: three writers, and then each later load before it is measured, ran until the JIT compilers of servers and client together used"
                            + " at most %.2f cores over %d s, or for at most %.0f s. A system that warms up longer has also stored more.",
                    plan.steadyCompiling(), WarmUp.WINDOW_SECONDS, plan.warmupMaxMillis() / 1e3));
        }
        if (plan.phases().contains(ComparePhase.READS)) {
            conditions.add(text(
                    "Reads: the client writes %,d keys, reads them at random from the leader, and checks each value. Every system confirms its leadership"
                            + " with a majority, without a lease. Quorate's client batches reads; SOFAJRaft's front end sends each answer on its own.",
                    Math.min(plan.keys(), CheckedReads.MAX_KEYS)));
        }
        if (plan.phases().contains(ComparePhase.IDLE)) {
            conditions.add(text(
                    "Idle: three new servers take one write, wait %.0f s, and are measured for %.0f s, while the client stays connected. The kernel counts"
                            + " CPU time in steps of 10 ms. Quorate's nodes also run a metadata shard, health checks and membership.",
                    plan.settleMillis() / 1e3, plan.warmMillis() / 1e3));
        }
        return conditions;
    }

    static String nodeOptions(List<String> jvmArgs) {
        List<String> command = JavaProcessSpec.of("node", StatelessNode.class, Path.of(""))
                .withJvmArgs(jvmArgs)
                .command();
        String options = String.join(" ", command.subList(1, command.lastIndexOf("-cp")));
        return options
                + (options.contains("SharedArchiveFile") || options.contains("AOTCache")
                        ? "; the class archive shortens its starts and restarts"
                        : ", without an application class archive");
    }

    static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
