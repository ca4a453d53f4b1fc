package io.quorate.bench.quorate;

import io.quorate.bench.workload.LedgerOnTables;
import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ParentWatch;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A node with an application that does nothing, for measuring replication alone, one with a map in memory, and the ledger on tables. */
public final class StatelessNode {
    static final String APPLICATION = "none";

    private StatelessNode() {}

    /** Takes the arguments of {@code quorate node}, and runs until its parent ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LogSetup.tellOfStates();
        ParentWatch.haltWhenParentGone();
        Path file = Path.of(args[List.of(args).indexOf("--config") + 1]);
        NodeDaemon.start(
                ConfigFile.read(file),
                ApplicationCatalog.of(List.of(KvApplication::new, Discard::new, MemoryMap::new, LedgerOnTables::new)));
        Thread.currentThread().join();
    }

    static JavaProcessSpec insteadOf(JavaProcessSpec node) {
        return new JavaProcessSpec(
                node.name(), StatelessNode.class.getName(), node.jvmArgs(), node.args(), node.env(), node.log());
    }

    /** Accepts every entry and keeps none. */
    private static final class Discard implements Application {
        @Override
        public String name() {
            return APPLICATION;
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            throw new IllegalArgumentException("the application '" + APPLICATION + "' has no state to query");
        }
    }
}
