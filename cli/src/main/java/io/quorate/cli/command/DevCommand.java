package io.quorate.cli.command;

import io.quorate.cli.command.cluster.StopSignal;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.dev.BuildFiles;
import io.quorate.cli.dev.BuildWatch;
import io.quorate.cli.dev.DevNode;
import io.quorate.cli.dev.UnusableBuildException;
import io.quorate.cli.local.DevCluster;
import io.quorate.cli.local.DevPorts;
import io.quorate.cli.logging.LogSetup;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.topology.Consensus;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a local cluster until the process is told to stop. */
@Command(
        name = "dev",
        description = {
            "Runs your application and each new build of it, or else three local nodes with a shard, until Ctrl-C.",
            "",
            "An application gets one node, and a route of its name over two shards. A new build keeps the data and the"
                    + " watches, even if it adds to the schema without a new version. If it cannot read the data, that is"
                    + " deleted; with --keep, the last good build keeps serving instead, as it does if a build is incomplete."
                    + " If the version has risen, the route is upgraded. An edited handler applies only to later commands.",
            "",
            "To call your application as a user, send 'Authorization: Bearer dev:login|ann;tenant=acme'.",
            "",
            "The nodes listen on the loopback interface, without TLS. One of the three that you kill is restarted after ten"
                    + " seconds. Ctrl-C stops the nodes and deletes their data, unless --keep is given."
        },
        footer = {
            "  quorate dev",
            "  quorate dev target/classes --http-port 7101",
            "  quorate dev target/shop.jar target/dependency",
            "  quorate dev --port 7001 --http-port 8001",
            "  quorate dev --consensus paxos --json",
            "  quorate dev --keep --directory /tmp/dev"
        })
final class DevCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "BUILD",
            arity = "0..*",
            description = "Your application and its libraries: jars, directories of jars, or directories of classes.")
    private List<Path> builds = List.of();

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
        if (!builds.isEmpty()) {
            runApplication(consensus, ports);
            return ExitCode.OK.status();
        }
        try (ProcessCluster processes = place.open()) {
            output.progress("starting three nodes ...");
            DevCluster cluster = new DevCluster(processes, ports);
            DevCluster.Started started = cluster.start(consensus);
            output.tell(started, text(started, place.kept(processes).isPresent()));
            cluster.supervise(output::note);
        }
        return ExitCode.OK.status();
    }

    private void runApplication(Consensus consensus, DevPorts ports) throws IOException, InterruptedException {
        if (consensus.isMultiMaster()) {
            throw new CommandFailure(ExitCode.USAGE, "--consensus: an application of your own needs raft or paxos");
        }
        BuildFiles files = new BuildFiles(builds);
        BuildWatch watch = new BuildWatch(files);
        Path directory = place.create();
        if (!DevNode.claim(directory)) {
            throw new CommandFailure(ExitCode.USAGE, "--directory: another process is using " + directory);
        }
        LogSetup.tellOfNoPeers();
        StopSignal stop = StopSignal.install();
        try (DevNode node =
                new DevNode(directory, ports.listen().get(0), ports.http().get(0), consensus, place.keeps())) {
            DevNode.Started started = node.start(files);
            output.tell(started, text(started));
            watch.run(node, stop.requested(), output::note);
        } catch (UnusableBuildException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } finally {
            Cleanup.all(place.keeps() ? () -> {} : () -> DurableFiles.deleteTree(directory), stop.done()::countDown);
        }
    }

    private String text(DevNode.Started node) {
        String routes = node.routes().stream()
                .map(it -> "route " + it.route() + ", version " + it.version() + ", on "
                        + String.join(" and ", it.shards()) + "\n  API:      " + it.api() + "\n  Document: "
                        + it.document())
                .collect(Collectors.joining("\n"));
        return String.format(
                Locale.ROOT,
                """
                %s

                Topology page: %s
                Data:          %s
                For commands:  export QUORATE_SERVER=%s
                As a user:     curl -H 'Authorization: Bearer dev:login|ann;tenant=acme' ...

                Each new build is served by itself. Ctrl-C stops the node and %s its files.""",
                routes,
                node.page(),
                node.directory(),
                node.server(),
                place.keeps() ? "keeps" : "deletes");
    }

    private DevPorts ports() {
        Optional<Integer> first = Optional.ofNullable(port);
        Optional<Integer> firstHttp = Optional.ofNullable(httpPort);
        try {
            return builds.isEmpty() ? DevPorts.of(first, firstHttp) : DevPorts.of(1, first, firstHttp);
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
