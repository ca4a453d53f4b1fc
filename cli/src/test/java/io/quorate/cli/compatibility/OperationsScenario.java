package io.quorate.cli.compatibility;

import static io.quorate.cli.command.support.ExitCode.OK;
import static io.quorate.cli.command.support.ExitCode.REFUSED;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Takes the snapshot of the answers that release 0.1 lacks: Paxos and gossip shards, failover, the arbiter, recovery and the HTTP API.
 * The nodes n1 to n3 form the cluster, n4 joins it, n5 has the standby and n6 the arbiter. As in {@link ClusterScenario}, steps may be
 * added, but not changed.
 */
final class OperationsScenario {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5", "n6");
    private static final Bytes POISON = Bytes.utf8("poison");

    private final Snapshot snapshot = new Snapshot();
    private final List<Integer> ports = FreePorts.pick(2 * NODES.size());
    private final String at = at(1);
    private final HttpScenario api = new HttpScenario(snapshot, http(1));
    private final Path directory;
    private final Recorder cli;

    private OperationsScenario(Path directory) {
        this.directory = directory;
        this.cli = new Recorder(snapshot, directory);
    }

    static Snapshot take(Path directory) throws IOException, InterruptedException {
        OperationsScenario scenario = new OperationsScenario(directory);
        scenario.writeFiles();
        try (LocalCluster nodes =
                LocalCluster.ofFiles(directory, ApplicationCatalog.builtIn().with(Echo::new))) {
            nodes.startAll(NODES);
            scenario.bootstrap();
            scenario.gossip();
            scenario.application();
            scenario.api.shards();
            scenario.api.keys();
            scenario.failover();
            scenario.arbiter();
            scenario.replaceAndRecover(nodes);
        }
        return scenario.snapshot;
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node - 1);
    }

    private String http(int node) {
        return address(NODES.size() + node);
    }

    private String at(int node) {
        return " --server " + address(node);
    }

    private void writeFiles() throws IOException {
        for (int node = 1; node <= NODES.size(); node++) {
            Files.writeString(directory.resolve("n" + node + ".yaml"), """
                    node: n%1$d
                    listen: %2$s
                    http: %3$s
                    dataDirectory: n%1$d
                    memory: 32MiB
                    preset: many-shards
                    drain: 1s
                    """.formatted(node, address(node), http(node)));
        }
        cli.run("certs init @/certs --nodes n1");
        cli.run("certs token monitor --save @/token");
    }

    private void bootstrap() {
        cli.run("init" + at + "," + address(2) + "," + address(3));
        cli.run("init --voters 1" + at(5));
        cli.run("init --voters 1" + at(6));
        cli.run("shards create orders --consensus paxos --coding 2" + at);
        cli.run("shards create carts --consensus gossip --conflicts siblings --max-siblings 9 --max-drift 2m" + at);
        cli.run("shards list" + at);
        cli.run("topology show" + at);
        cli.run("leader show orders" + at);
        cli.run("peers list carts" + at);
        cli.run("snapshot take carts" + at);
    }

    private void gossip() {
        cli.run("kv put carts ann apples" + at);
        String context = cli.run("kv get carts ann" + at).path("context").asString();
        cli.run("kv put carts ann pears" + at);
        // The context has not seen the second put, so both values stay.
        cli.run("conflicts resolve carts ann --set plums --context " + context + at);
        cli.run("crdt counter carts visits" + at);
        cli.run("crdt set carts tags --add new" + at);
        cli.run("crdt map carts bob --put apples=3" + at);
        cli.run(REFUSED, "crdt counter carts tags" + at);
        List.of("ann", "visits", "tags", "bob").forEach(key -> cli.run("kv get carts " + key + at));
        cli.run("kv scan carts" + at);
        cli.run("conflicts list carts" + at);
        cli.run("kv export carts --save @/export" + at);
        cli.run("shards create restored --consensus gossip --conflicts siblings --nodes n1" + at);
        cli.run("kv load restored --input @/export" + at);
        cli.run("kv delete carts ann --concern all" + at);
    }

    private void application() {
        cli.run("shards create echo --application echo --nodes n1" + at);
        for (String value : List.of("text", "ff --encoding hex")) {
            cli.run("app append echo " + value + at);
            cli.run("app query echo " + value + at);
        }
        try (QuorateClient client = QuorateClient.of(address(1))) {
            ShardClient echo = client.shard(new ShardId("echo"));
            AppendOutcome.Committed last = (AppendOutcome.Committed) echo.appendAndWait(Bytes.utf8("last"));
            echo.append(POISON);
            cli.until(OK, "shards skip echo --yes --lsn " + (last.lsn().value() + 1) + at, answer -> true);
        }
    }

    /** The leader on a node in maintenance gives the planner something to plan, to hold back and to decide. */
    private void failover() {
        cli.run("failover spare off n3" + at);
        cli.run("failover maintenance on n2" + at);
        cli.until(OK, "failover status" + at, answer -> has(answer, "holds"));
        leadFromMaintenanceUntilRanked("failover plan");
        cli.run("failover enable --balance off" + at);
        leadFromMaintenanceUntilRanked("failover history");
        cli.run("failover disable" + at);
        cli.run("failover maintenance off n2" + at);
        api.planner();
    }

    /** An election may move the leader before the planner does, so each attempt hands it back. */
    private void leadFromMaintenanceUntilRanked(String command) {
        cli.until(OK, command + at, answer -> {
            boolean ranked = has(answer, "candidates");
            if (!ranked) {
                CommandReply.of("leader transfer orders n2" + at, directory);
            }
            return ranked;
        });
    }

    private static boolean has(JsonNode answer, String array) {
        return !answer.findPath(array).isEmpty();
    }

    private void arbiter() throws IOException, InterruptedException {
        cli.run("standby create orders --replicas 1 --consensus paxos" + at(5));
        cli.run("shards create arbiter --replicas 1" + at(6));
        cli.run("standby attach orders " + address(5) + at);
        cli.until(OK, "standby arbiter set orders " + address(6) + " --promote-after 1h" + at, answer -> true);
        for (String side : List.of(at, at(5))) {
            cli.until(OK, "standby arbiter status orders" + side, answer -> !has(answer, "problems"));
            cli.run("standby list orders" + side);
        }
        api.views();
        cli.until(OK, "status" + at, answer -> true);
        cli.until(OK, "members" + at, answer -> true);
        new HttpPages(snapshot, List.of(http(1), http(2), http(3), http(5))).addOwnMetrics();
        cli.run("standby arbiter remove orders --yes" + at);
        api.switchOver("demote");
        new HttpScenario(snapshot, http(5)).switchOver("promote");
    }

    private void replaceAndRecover(LocalCluster nodes) throws IOException {
        cli.run("nodes add " + address(4) + at);
        cli.run("nodes drain n3 --dry-run" + at);
        cli.run("nodes replace n3 " + address(4) + " --dry-run" + at);
        cli.run("nodes replace n3 " + address(4) + at);
        cli.run(REFUSED, "recover --lost n2,n4 --dry-run" + at);
        nodes.stop("n2");
        nodes.stop("n4");
        cli.until(OK, "recover --lost n2,n4 --dry-run" + at, answer -> true);
        cli.run("recover --lost n2,n4 --yes" + at);
    }

    /** Answers with what it is sent, and cannot apply {@link #POISON}. */
    private static final class Echo implements Application {
        @Override
        public String name() {
            return "echo";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            if (entry.payload().equals(POISON)) {
                throw new IllegalStateException("this entry is meant to be skipped");
            }
            return ApplyResult.of(entry.payload());
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }
}
