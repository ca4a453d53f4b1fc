package io.quorate.tests.chaos;

import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ParentWatch;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.tests.cluster.SqliteRows;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A node process with the SQLite application, which it saves so often that kills meet unfinished saves. */
public final class SqliteNode extends SqliteRows {
    /** Takes the arguments of {@code quorate node}, and runs until its parent ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        serve(args, SqliteNode::new);
    }

    static void serve(String[] args, Supplier<Application> application) throws IOException, InterruptedException {
        LogSetup.tellOfStates();
        ParentWatch.haltWhenParentGone();
        NodeDaemon.start(
                ConfigFile.read(Path.of(args[List.of(args).indexOf("--config") + 1])),
                ApplicationCatalog.builtIn().with(application));
        Thread.currentThread().join();
    }

    static JavaProcessSpec insteadOf(JavaProcessSpec node) {
        return new JavaProcessSpec(
                node.name(), SqliteNode.class.getName(), node.jvmArgs(), node.args(), node.env(), node.log());
    }

    @Override
    public Optional<Duration> checkpointInterval(ShardId shard) {
        return Optional.of(Duration.ofMillis(300));
    }
}
