package io.quorate.cli.command.cluster;

import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine;

/** A node that was started before the command line was built, because that would delay its first vote. {@link NodeCommand} takes it over. */
public final class EarlyStart {
    private final DaemonConfig config;
    private Optional<NodeDaemon> daemon = Optional.empty();
    private Optional<StopSignal> signal = Optional.empty();
    private Optional<Exception> failure = Optional.empty();

    private EarlyStart(DaemonConfig config) {
        this.config = config;
    }

    /** Starts a node if the arguments are just {@code node --config FILE}, and that file is valid. The command reports all other cases. */
    public static Optional<EarlyStart> of(String... arguments) {
        if (arguments.length != 3
                || !arguments[0].equals("node")
                || !arguments[1].equals("--config")
                || arguments[2].startsWith("-")) {
            return Optional.empty();
        }
        EarlyStart early;
        try {
            Path file = Path.of(arguments[2]);
            if (!Files.isRegularFile(file)) { // A pipe can be read only once.
                return Optional.empty();
            }
            NodeDaemon.preload();
            early = new EarlyStart(ConfigFile.read(file));
        } catch (RuntimeException reportedByTheCommand) {
            return Optional.empty();
        }
        early.start();
        return Optional.of(early);
    }

    private void start() {
        try {
            LogSetup.forNode(config.node(), config.log());
            daemon = Optional.of(NodeDaemon.start(config, ApplicationCatalog.builtIn()));
            signal = Optional.of(StopSignal.install());
        } catch (IOException | RuntimeException e) {
            failure = Optional.of(e);
        }
    }

    /** Gives the node to the command that is about to be executed. */
    public void handTo(CommandLine root) {
        NodeCommand command = root.getSubcommands().get("node").getCommand();
        command.takeOver(this);
    }

    DaemonConfig config() {
        return config;
    }

    /** Present if the node runs. */
    Optional<StopSignal> signal() {
        return signal;
    }

    /** Returns the running node, or throws what its start threw. */
    NodeDaemon daemon() throws IOException {
        if (failure.orElse(null) instanceof IOException cause) {
            throw cause;
        }
        return daemon.orElseThrow(() -> (RuntimeException) failure.orElseThrow());
    }
}
