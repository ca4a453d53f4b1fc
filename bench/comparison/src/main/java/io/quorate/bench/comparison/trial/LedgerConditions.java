package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.ledger.LedgerRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** States the method of a comparison on the ledger, and each system's settings. */
final class LedgerConditions {
    private LedgerConditions() {}

    static List<String> of(LedgerPlan plan, List<ComparedSystem> systems) throws IOException {
        List<String> conditions = new ArrayList<>();
        conditions.add(CompareConditions.text(
                "Load: three servers and the load generator share this machine. Each server holds %,d accounts of %d incompressible bytes."
                        + " A transfer reads and writes two accounts, with %s, and %d are outstanding."
                        + " A majority syncs each transfer, and the leader applies it, before the answer. The sum is read from the leader.",
                plan.stateBytes() / LedgerRules.ROW_BYTES,
                LedgerRules.ROW_BYTES,
                plan.tables() ? "typed tables on Quorate and bytes on SOFAJRaft" : "the same code on every system",
                LedgerPlan.OUTSTANDING));
        if (plan.distributions().contains(KeyDistribution.ZIPFIAN)) {
            conditions.add("Zipfian keys: YCSB's scrambled generator, with the constant 0.99.");
        }
        conditions.add(CompareConditions.text(
                "Rounds: each system is filled once, finishes its compactions, and warms up for %.1f s. In each round, it takes %.1f s of unmeasured load and is then"
                        + " measured for %.1f s. The distributions follow each other on the same state. A median of an even number of rounds is the upper one.",
                plan.warmupMillis() / 1e3, plan.leadInMillis() / 1e3, plan.windowMillis() / 1e3));
        conditions.add(compactions(plan));
        conditions.add(
                "Waiting: a system's processes are suspended outside its turn, so its compactions wait too. Before a turn, its tables are read"
                        + " into the page cache. It then runs without load until its former leader leads again (see 'resume s'). A periodic"
                        + " checkpoint that fell due meanwhile begins before the measured window.");
        String settings = plan.nodeSettings().isEmpty() ? "" : ", except " + new TreeMap<>(plan.nodeSettings());
        conditions.add(CompareConditions.text(
                "Quorate: default settings%s. A node's stores have %,d MiB of memory. The ledger names the keys that it will read, and sessions"
                        + " apply a retry once. JVM options: %s.",
                settings, plan.memoryBytes() >> 20, CompareConditions.nodeOptions(plan.nodeJvmArgs())));
        if (systems.contains(ComparedSystem.SOFAJRAFT)) {
            conditions.add("SOFAJRaft "
                    + PeerServers.jraftVersion(Path.of(plan.peers())).orElseThrow()
                    + ": default settings, except that it syncs votes and takes a snapshot every minute, in the background. Its client uses a"
                    + " pipelined TCP front end without sessions. Each apply batch is one multi-get and one write batch. JVM options: "
                    + String.join(" ", plan.jvmArgs()) + ".");
            conditions.add(jraftStore(plan));
        }
        if (systems.contains(ComparedSystem.POSTGRESQL)) {
            conditions.add(
                    "PostgreSQL: it took turns with these rounds, and its figures are in a file of their own. Its servers are idle outside its turn, but not suspended.");
        }
        return conditions;
    }

    private static String compactions(LedgerPlan plan) {
        if (plan.untilCompactedMillis() == 0) {
            return "Compactions: the windows have a fixed length, so they can miss compactions. Use --until-compacted for figures that include them.";
        }
        return CompareConditions.text(
                "Compactions: the warm-up and each distribution's last window go on until a compaction cycle ends, but last at most %.1f s. The"
                        + " rounds together thus cover whole cycles, which a single round or a median does not. A cycle ends when each server has"
                        + " rewritten a third of the state's size from the tables that it began with, and its compactions have rested for 2 s"
                        + " or have rewritten the state four times.",
                plan.untilCompactedMillis() / 1e3);
    }

    private static String jraftStore(LedgerPlan plan) {
        return CompareConditions.text(
                "SOFAJRaft's store: the RocksDB release that it depends on, without a WAL or compression. It has the same %,d MiB: two memtables of"
                        + " %,d MiB with Bloom filters, and the rest for whole indexes and Bloom filters (10 bits a key). It maps its tables and reads"
                        + " blocks of 4 KiB in the page cache, which costs it less than a block cache or a row cache. Compactions start when level 0"
                        + " has three tables or a memtable's size, and are not paced. The RocksDB of its Raft log is not counted.",
                plan.memoryBytes() >> 20, plan.jraftMemtableBytes() >> 20);
    }
}
