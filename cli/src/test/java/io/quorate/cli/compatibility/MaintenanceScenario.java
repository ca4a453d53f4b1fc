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
 * Takes the snapshot of the answers that release 0.2 lacks: backups, splits, switchovers, repairs, change streams and the newer routes
 * for data. As in {@link ClusterScenario}, steps may be added, but not changed.
 */
final class MaintenanceScenario {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Snapshot snapshot = new Snapshot();
    private final List<String> addresses = FreePorts.pick(2 * NODES.size()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    private final String servers = String.join(",", addresses.subList(0, NODES.size()));
    private final String at = " --server " + servers;
    private final Path directory;
    private final Recorder cli;

    private MaintenanceScenario(Path directory) {
        this.directory = directory;
        this.cli = new Recorder(snapshot, directory);
    }

    static Snapshot take(Path directory) throws IOException {
        MaintenanceScenario scenario = new MaintenanceScenario(directory);
        scenario.writeFiles();
        try (LocalCluster nodes = LocalCluster.ofFiles(directory)) {
            nodes.startAll(NODES);
            scenario.data();
            scenario.backups();
            scenario.handOvers();
            scenario.repair(nodes);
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
                    memory: 32MiB
                    preset: many-shards
                    drain: 1s
                    """.formatted(
                            NODES.get(i), addresses.get(i), addresses.get(NODES.size() + i)));
        }
        Files.writeString(directory.resolve("topology.yaml"), """
                shards:
                  orders: {voters: [n1]}
                  carts: {voters: 3, consensus: gossip}
                routes:
                  users: {ranges: [{shard: orders}]}
                """);
        cli.run("certs init @/certs --nodes n1");
        cli.run("certs issue @/certs n2 --hosts localhost");
        cli.run("certs renew @/certs n2");
        cli.run("certs token team --only-shards orders --save @/token");
    }

    private void data() {
        cli.run("init" + at);
        cli.run("topology apply @/topology.yaml --yes" + at);
        cli.run("shards create events --application log --nodes n1" + at);
        cli.run("slots create orders reader" + at);
        cli.run("kv put orders apple 1 --ttl 1h" + at);
        cli.run("kv watch orders --slot reader --limit 1" + at);
        HttpScenario api = new HttpScenario(snapshot, addresses.get(NODES.size()));
        api.transactions();
        api.items();
        cli.run("nodes rebalance --dry-run" + at);
        cli.until(OK, "verify" + at, answer -> true);
    }

    private void backups() {
        cli.run("raid put events file @/topology.yaml --redundancy raid1:2" + at);
        cli.run("backup create @/backup" + at);
        cli.run("backup verify @/backup");
        cli.run("shards remove events --yes" + at);
        cli.until(OK, "backup restore @/backup --only events" + at, answer -> true);
    }

    private void handOvers() {
        cli.run("shards split orders --at m --yes" + at);
        cli.run("shards split orders-a --abort" + at);
        cli.run("shards create primary --nodes n1" + at);
        cli.run("standby create copy --nodes n2" + at);
        cli.run("standby attach primary " + addresses.get(1) + " --as copy" + at);
        cli.run("standby switchover primary " + addresses.get(1) + " --yes" + at);
    }

    /** A damaged gossip replica stays set aside after its repair. */
    private void repair(LocalCluster nodes) throws IOException {
        nodes.stop("n3");
        Files.writeString(directory.resolve("n3/shards/carts.shard"), "damaged");
        nodes.startAll(List.of("n3"));
        cli.until(OK, "repair --dry-run" + at, answer -> !answer.path("repairs").isEmpty());
        cli.until(PARTLY, "status" + at, answer -> answer.findValue("damaged") != null);
        cli.run("repair" + at);
        cli.until(OK, "salvage list" + at, answer -> answer.findValue("id") != null);
        cli.until(PARTLY, "status" + at, answer -> answer.findValue("setAside") != null);
        String id = cli.run("salvage list" + at).findValue("id").asString();
        cli.run(PARTLY, "salvage read " + id + " --save @/salvaged" + at);
        cli.run("salvage discard " + id + " --yes" + at);
    }
}
