package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.peer.PeerServers;
import io.quorate.cli.ledger.LedgerRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** States the method of a comparison on the ledger, and each system's settings. */
final class LedgerConditions {
    private LedgerConditions() {}

    static List<String> of(LedgerPlan plan, List<ComparedSystem> systems) throws IOException {
        List<String> conditions = new ArrayList<>();
        conditions.add(CompareConditions.text(
                "Load: three servers and the load generator share this machine. Each server holds %,d accounts of %d incompressible bytes."
                        + " A transfer reads and writes two uniformly chosen accounts, with the same code on every system, and %d are outstanding."
                        + " A majority syncs each transfer, and the leader applies it, before the answer. The sum is read from the leader.",
                plan.stateBytes() / LedgerRules.ROW_BYTES, LedgerRules.ROW_BYTES, LedgerPlan.OUTSTANDING));
        conditions.add(CompareConditions.text(
                "Rounds: each system is filled once, finishes its compactions, and warms up for %.1f s. In each round, it takes %.1f s of unmeasured load and is then"
                        + " measured for %.1f s. Figures are the medians of the rounds (the upper one of an even number).",
                plan.warmupMillis() / 1e3, plan.leadInMillis() / 1e3, plan.windowMillis() / 1e3));
        conditions.add(
                "Waiting: a system's processes are suspended outside its turn, so its compactions wait too. Before a turn, its tables are read"
                        + " into the page cache. It then runs without load until its former leader leads again (see 'resume s'). A periodic"
                        + " checkpoint that fell due meanwhile begins before the measured window.");
        conditions.add(
                "Quorate: default settings. The ledger names the keys that it will read, and sessions apply a retry once. JVM options: "
                        + CompareConditions.nodeOptions(plan.nodeJvmArgs()) + ".");
        if (systems.contains(ComparedSystem.SOFAJRAFT)) {
            conditions.add("SOFAJRaft "
                    + PeerServers.jraftVersion(Path.of(plan.peers())).orElseThrow()
                    + ": default settings, except that it syncs votes and takes a snapshot every minute, in the background. Its client uses a"
                    + " pipelined TCP front end without sessions. Each apply batch is one multi-get and one write batch. JVM options: "
                    + String.join(" ", plan.jvmArgs()) + ".");
            conditions.add(
                    "SOFAJRaft's store: the RocksDB release that it depends on, without a WAL or compression. It reads blocks of 4 KiB"
                            + " through the page cache and a block cache of 96 MiB, and keeps indexes and Bloom filters (10 bits a key) in memory."
                            + " Memtables have 64 MiB and Bloom filters. Compactions start at 8 tables in level 0, and are not paced.");
        }
        return conditions;
    }
}
