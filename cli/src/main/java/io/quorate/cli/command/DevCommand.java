package io.quorate.cli.command;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.local.DevCluster;
import io.quorate.cli.local.DevPorts;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a local cluster until the process is told to stop. */
@Command(
        name = "dev",
        description = {
            "Runs three local nodes with a shard until Ctrl-C, and prints the address of the topology page.",
            "",
            "The nodes listen on the loopback interface, without TLS. A node that you kill is restarted after ten"
                    + " seconds. Ctrl-C stops the nodes and deletes their data, unless --keep is given."
        },
        footer = {
            "  quorate dev",
            "  quorate dev --port 7001 --http-port 8001",
            "  quorate dev --consensus paxos --json",
            "  quorate dev --keep --directory /tmp/dev"
        })
final class DevCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Mixin
    private DemoPlace place;

    @Mixin
    private EngineOptions engine;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The port of n1; n2 and n3 take the next two. Default: free ports.")
    private Integer port;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "The HTTP port of n1; n2 and n3 take the next two. Default: free ports.")
    private Integer httpPort;

    @Override
    public Integer call() throws IOException, InterruptedException {
        place.check();
        var consensus = engine.consensus();
        DevPorts ports = ports();
        try (ProcessCluster processes = place.open()) {
            output.progress("starting three nodes ...");
            DevCluster cluster = new DevCluster(processes, ports);
            DevCluster.Started started = cluster.start(consensus);
            output.tell(started, text(started, place.kept(processes).isPresent()));
            cluster.supervise(output::note);
        }
        return ExitCode.OK.status();
    }

    private DevPorts ports() {
        try {
            return DevPorts.of(Optional.ofNullable(port), Optional.ofNullable(httpPort));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.REFUSED, e.getMessage(), e);
        }
    }

    private static String text(DevCluster.Started cluster, boolean kept) {
        String nodes = cluster.nodes().stream()
                .map(node -> String.format(
                        Locale.ROOT, "%s  %s  %s  process %d", node.node(), node.address(), node.http(), node.pid()))
                .collect(Collectors.joining("\n"));
        return String.format(
                Locale.ROOT,
                """
                %s

                Topology page: %s
                Logs and data: %s

                In another terminal:
                  export QUORATE_SERVER=%s
                  quorate kv put %s apple 3
                  quorate status

                Ctrl-C stops the nodes and %s their files.""",
                nodes,
                cluster.page(),
                cluster.directory(),
                cluster.server(),
                cluster.shard(),
                kept ? "keeps" : "deletes");
    }
}
