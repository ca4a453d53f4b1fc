package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.logging.LogSettings;
import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.node.SettingsInForce;
import io.quorate.cli.node.StartCheck;
import io.quorate.cli.plugin.ApplicationJarException;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.cli.process.ParentWatch;
import io.quorate.cli.yaml.ConfigException;
import io.quorate.cli.yaml.ConfigProblem;
import io.quorate.cli.yaml.YamlFile;
import io.quorate.server.net.PortInUseException;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.MissingApplicationException;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Runs a node until it is told to stop. */
@Command(
        name = "node",
        description = {
            "Runs a node in the foreground. On SIGTERM or Ctrl-C, it transfers its leaderships and stops.",
            "",
            "A new node formats its data directory and waits until its 'bootstrap' section, 'quorate init' or 'quorate peers add' makes it part of a cluster."
        },
        footer = {"  quorate node --config config/node.yaml", "  quorate node --config config/node.yaml --check"})
public final class NodeCommand implements Callable<Integer> {
    private static final long RESTART_POLL_MILLIS = 500;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Option(names = "--config", paramLabel = "FILE", required = true, description = "The node's YAML file.")
    private Path file;

    @Option(names = "--check", description = "Only check the file, and print its problems or the settings in force.")
    private boolean check;

    @Option(
            names = "--end-with-parent",
            hidden = true,
            description = "End at once when the process that holds standard input ends, however it does.")
    private boolean endWithParent;

    private Optional<EarlyStart> early = Optional.empty();

    void takeOver(EarlyStart started) {
        early = Optional.of(started);
    }

    /** Empty until the log has been set up. */
    private Optional<LogSettings.Format> format = Optional.empty();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            return runNode();
        } catch (IOException | RuntimeException e) {
            boolean json =
                    !check && format.map(LogSettings.Format.JSON::equals).orElseGet(() -> JsonFailure.setUpFrom(file));
            if (!json || LogSetup.nodeLog().isEmpty()) {
                throw e;
            }
            return JsonFailure.report(e, spec.commandLine(), output.json());
        }
    }

    private int runNode() throws IOException, InterruptedException {
        DaemonConfig config =
                early.isPresent() ? early.get().config() : ConfigFile.read(Converters.readable(spec, "--config", file));
        if (check) {
            return report(config);
        }
        if (early.isEmpty()) {
            LogSetup.forNode(config.node(), config.log());
        }
        format = Optional.of(config.log().format());
        if (endWithParent) {
            ParentWatch.haltWhenParentGone();
        }
        Optional<StopSignal> signal = early.flatMap(EarlyStart::signal);
        try (NodeDaemon daemon =
                early.isPresent() ? early.get().daemon() : NodeDaemon.start(config, ApplicationCatalog.builtIn())) {
            signal = signal.or(() -> Optional.of(StopSignal.install()));
            CountDownLatch stop = signal.get().requested();
            ObjectNode started = describe(config)
                    .put("incarnation", daemon.node().identity().incarnation().toString())
                    .put("pid", ProcessHandle.current().pid());
            output.tell(started, "node " + config.node() + " runs at " + config.listen());
            SystemdReadiness.report(daemon.server(), stop);
            if (awaitRestart(daemon, stop)) {
                runAgain(daemon, stop);
            }
        } catch (ApplicationJarException e) {
            throw new ConfigException(file.toString(), List.of(problem("applications", e.getMessage())));
        } catch (MissingApplicationException e) {
            throw new ConfigException(file.toString(), List.of(problem("bootstrap", e.getMessage())));
        } catch (PortInUseException e) {
            throw new CommandFailure(
                    ExitCode.REFUSED, file + ":" + YamlFile.lineOf(file, e.setting()) + ": " + e.getMessage(), e);
        } finally {
            signal.ifPresent(installed -> installed.done().countDown());
        }
        return ExitCode.OK.status();
    }

    /** Returns false when the node is told to stop, and true if it must be restarted to return to an older cluster. */
    private static boolean awaitRestart(NodeDaemon daemon, CountDownLatch stop) throws InterruptedException {
        while (!stop.await(RESTART_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (NodeModules.awaitsRestart(daemon.node())) {
                return true;
            }
        }
        LogSetup.tellOfNoPeers();
        return false;
    }

    private void runAgain(NodeDaemon first, CountDownLatch stop) throws IOException, InterruptedException {
        DaemonConfig config = first.config();
        first.close();
        for (boolean again = true; again; ) {
            note(
                    config,
                    "node " + config.node() + " restarts as an empty node; run 'quorate repair' in its older cluster");
            try (NodeDaemon daemon = NodeDaemon.start(config, ApplicationCatalog.builtIn())) {
                again = awaitRestart(daemon, stop);
            }
        }
    }

    /** A JSON log must be all that is on standard error. */
    private void note(DaemonConfig config, String text) {
        if (config.log().format() == LogSettings.Format.JSON) {
            LoggerFactory.getLogger(NodeCommand.class).warn("[{}] {}", config.node(), text);
        } else {
            output.note(text);
        }
    }

    private int report(DaemonConfig config) throws IOException {
        List<ConfigProblem> problems = new ArrayList<>();
        Optional<ApplicationCatalog> applications = Optional.empty();
        ObjectNode result = describe(config);
        try (ApplicationJars jars = ApplicationJars.load(config.applications(), ApplicationCatalog.builtIn())) {
            applications = Optional.of(jars.catalog());
            jars.catalog().names().forEach(result.putArray("applications")::add);
            if (config.bootstrap().isPresent()) {
                BootstrapPlan plan = config.bootstrap().get();
                result.set("bootstrap", AdminJson.write(plan));
                try {
                    plan.requireApplications(jars.catalog().names());
                } catch (MissingApplicationException e) {
                    problems.add(problem("bootstrap", e.getMessage()));
                }
            }
        } catch (ApplicationJarException e) {
            problems.add(problem("applications", e.getMessage()));
        }
        Preflight findings = StartCheck.of(config, applications);
        for (Preflight.Problem problem : findings.problems()) {
            problems.add(problem(problem.setting(), problem.message()));
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(file.toString(), problems);
        }
        findings.warnings().forEach(result.putArray("warnings")::add);
        findings.warnings().forEach(warning -> output.note("warning: " + warning));
        SettingsInForce.of(config).forEach(result.putObject("settings")::put);
        List<String> lines = new ArrayList<>(List.of(file + " is in order"));
        SettingsInForce.lines(config).forEach(setting -> lines.add("  " + setting));
        output.print(result, String.join(System.lineSeparator(), lines));
        return ExitCode.OK.status();
    }

    private ConfigProblem problem(String setting, String message) throws IOException {
        return new ConfigProblem(YamlFile.lineOf(file, setting), "'" + setting + "': " + message);
    }

    private static ObjectNode describe(DaemonConfig config) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("node", config.node().value())
                .put("listen", config.listen().toString())
                .put("advertise", config.advertise().toString())
                .put("http", config.http().map(Object::toString).orElse(""))
                .put("dataDirectory", config.dataDirectory().toString())
                .put("tls", config.tls().isPresent());
    }
}
