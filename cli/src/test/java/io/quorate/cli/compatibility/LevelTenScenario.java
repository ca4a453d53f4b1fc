package io.quorate.cli.compatibility;

import static io.quorate.cli.command.support.ExitCode.OK;
import static io.quorate.cli.command.support.ExitCode.PARTLY;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Takes the snapshot of the answers that release 0.3 lacks: long operations, backup schedules, possible losses and diagnostics. As in
 * {@link ClusterScenario}, steps may be added, but not changed.
 */
final class LevelTenScenario {
    private static final List<String> NODES = List.of("n1", "n2");

    private final Snapshot snapshot = new Snapshot();
    private final List<String> addresses = FreePorts.pick(2 * NODES.size()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    private final String at = " --server " + addresses.get(0);
    private final HttpScenario api = new HttpScenario(snapshot, addresses.get(NODES.size()));
    private final Path directory;
    private final Recorder cli;

    private LevelTenScenario(Path directory) {
        this.directory = directory;
        this.cli = new Recorder(snapshot, directory);
    }

    static Snapshot take(Path directory) throws IOException {
        LevelTenScenario scenario = new LevelTenScenario(directory);
        scenario.writeFiles();
        try (LocalCluster nodes = LocalCluster.ofFiles(directory)) {
            nodes.startAll(NODES);
            scenario.operations();
            scenario.schedule();
            scenario.losses(nodes);
        }
        return scenario.snapshot;
    }

    private void writeFiles() throws IOException {
        for (int i = 0; i < NODES.size(); i++) {
            Files.writeString(directory.resolve(NODES.get(i) + ".yaml"), """
                    node: %1$s
                    listen: %2$s
                    http: %3$s
                    dataDirectory: %1$s
                    backupPlaces: [%4$s]
                    memory: 32MiB
                    preset: many-shards
                    drain: 1s
                    """.formatted(
                    NODES.get(i), addresses.get(i), addresses.get(NODES.size() + i), directory.resolve("places")));
        }
        Files.writeString(directory.resolve("topology.yaml"), """
                shards:
                  orders: {voters: [n1]}
                routes:
                  users: {ranges: [{shard: orders}]}
                """);
    }

    private void operations() {
        cli.run("init --voters 1" + at + "," + addresses.get(1));
        cli.run("topology apply @/topology.yaml --yes" + at);
        cli.run("kv put orders apple 1" + at);
        cli.run("shards split orders --at m --yes" + at);
        cli.run("shards trim orders-a --yes" + at);
        cli.run("backup create @/places/plain" + at);
        String split = cli.run("operations list" + at).findValue("id").asString();
        cli.run("operations show " + split + at);
        api.operations(split);
        cli.run(PARTLY, "debug log-level" + at);
        cli.run(PARTLY, "debug bundle --save @/bundle.zip" + at);
    }

    private void schedule() {
        cli.run("backup schedule @/places/scheduled --every 1h --keep 2" + at);
        cli.until(
                OK,
                "backup schedule" + at,
                answer -> answer.at("/schedule/lastComplete").isString());
        cli.run("backup list @/places/scheduled");
        cli.run("backup verify @/places/scheduled");
        api.schedule();
        cli.run("backup schedule --remove" + at);
    }

    private void losses(LocalCluster nodes) throws IOException {
        cli.run("shards create carts --consensus gossip --nodes n1,n2" + at);
        nodes.stop("n2");
        CommandReply.of("peers remove carts n2" + at, directory);
        cli.until(OK, "losses list" + at, answer -> answer.findValue("id") != null);
        api.losses();
        String id = cli.run("losses list" + at).findValue("id").asString();
        cli.run("losses acknowledge " + id + " --yes" + at);
    }
}
