package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Bazaar;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.LimitedCallers;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Callers with a role on the shards my-* of n1. The node n2 is another cluster, which may ship to those shards. */
@Tag("integration")
class ShardRolesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final String DISCOVERY = "hello status nodes.list shards.list routes.list";
    private static final String READS = DISCOVERY + " query log.tail log.changes log.numbering log.outcomes"
            + " export.hold export.begin export.query export.renew export.end"
            + " pending.count requests.list slots.list skips.list versions.survey arbiter.status idempotency.lifetime";
    private static final String LEASES =
            "arbiter.record.poll arbiter.record.create arbiter.record.claim arbiter.record.release";
    private static final String SHIPS = "arbiter.standby.poll arbiter.standby.release arbiter.standby.guard";
    private static final String OPERATES = READS + " " + LEASES + " " + SHIPS
            + " slots.change checkpoint digest verify leader.transfer shard.promote shard.demote archive.complete"
            + " idempotency.setLifetime";
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;
    private static LocalCluster nodes;
    private static QuorateNode node;
    private static String http;

    @BeforeAll
    static void start() throws IOException {
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2");
        Files.writeString(credentials.file("other.yaml"), credentials.policy());
        credentials.setPolicy(credentials
                .policy()
                .replace(
                        ", 'n2']",
                        "]\n  shards: {n2: {'my-*': shipper}, site: {my-raft: lease}}\n" + LimitedCallers.PAYER));
        CommandRun.run("certs issue " + credentials.directory() + " payer");
        CommandRun.run("certs issue " + credentials.directory() + " site");
        for (String token : List.of("web " + LimitedCallers.WEB, "worker --route market --outboxes payments")) {
            Path file = credentials.file(token.split(" ")[0] + ".token");
            credentials.setPolicy(credentials.policy()
                    + CommandRun.run("certs token " + token + " --save " + file).out());
        }
        for (String role : List.of("reader", "writer", "operator")) {
            credentials.setPolicy(credentials.policy()
                    + CommandRun.run("certs token my-" + role + " --only-shards my-* --role " + role + " --save "
                                    + credentials.file("my-" + role + ".token"))
                            .out());
        }
        String key = "shippingKey: "
                + Files.writeString(
                        directory.resolve("key"), AccessToken.generate().sha256());
        nodes = LocalCluster.daemons(directory, name -> new Bazaar());
        http = "127.0.0.1:" + FreePorts.pick(1).get(0);
        node = nodes.start(1, credentials.settings("n1") + key + "\nhttp: " + http)
                .node();
        nodes.start(2, credentials.settings("n2").replace("access.yaml", "other.yaml") + key);
        run("operator", 1, "init");
        for (String engine : ENGINES) {
            run("operator", 1, "shards create my-" + engine + " --replicas 1 --consensus " + engine);
        }
        run("operator", 1, "shards create theirs --replicas 1");
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static CommandRun attempt(String token, int at, String command) {
        return CommandRun.of((command + " --server " + nodes.address(at) + credentials.tokenOptions(token)).split(" "));
    }

    private static String run(String token, int at, String command) {
        CommandRun run = attempt(token, at, command);
        assertThat(run.status()).as("%s: %s", command, run).isZero();
        return run.out().strip();
    }

    private static void assertRefused(String token, String command, String reason) {
        CommandRun run = attempt(token, 1, command);
        assertThat(run.status()).as("%s: %s", command, run).isEqualTo(ExitCode.REFUSED.status());
        assertThat(run.err()).contains(reason);
    }

    @Test
    void commandsReachOnlyTheCallersShards() {
        for (String engine : ENGINES) {
            run("my-writer", 1, "kv put my-" + engine + " apple 3");
            assertThat(run("my-reader", 1, "kv get my-" + engine + " apple")).isEqualTo("3");
            assertRefused("my-reader", "kv put my-" + engine + " apple 4", "has the role reader on shard my-" + engine);
        }
        for (String command : List.of(
                "slots create %s feed",
                "kv put %s pear 1", "kv get %s pear", "log tail %s", "snapshot take %s", "verify %s")) {
            run("my-operator", 1, command.formatted("my-raft"));
            assertRefused("my-operator", command.formatted("theirs"), "has no role on shard theirs");
        }
        assertThat(run("my-writer", 1, "log tail my-raft --slot feed --json")).contains("\"lsn\"");
        assertRefused("my-writer", "slots pause my-raft feed", "needs the role operator");
        assertRefused(
                "my-operator", "standby attach my-raft " + nodes.address(1) + " --as theirs", "on the whole cluster");
    }

    @Test
    void aReaderExportsOnlyItsOwnShardsOfARoute() throws IOException {
        for (String shard : List.of("my-a", "my-b", "my-c", "their-c")) {
            run("operator", 1, "shards create " + shard + " --replicas 1 --application bazaar");
        }
        Path routes = Files.writeString(
                directory.resolve("exports.yaml"),
                "routes: {own: {hash: [my-a, my-b]}, shared: {hash: [my-c, their-c]}}");
        run("operator", 1, "topology apply " + routes + " --yes");
        run("operator", 1, "tables call own Checkout {\"customer\":\"ann\"}");
        String export = "tables export %s orders --save " + directory.resolve("%<s.jsonl");

        assertThat(run("my-reader", 1, export.formatted("own"))).startsWith("saved 1 row");
        assertThat(run("my-reader", 1, export.formatted("my-c"))).startsWith("saved 0 rows");
        assertRefused("my-reader", export.formatted("shared"), "has no role on shard their-c");
    }

    @Test
    void onlyTheListedAdminOperationsAreOpen() throws IOException {
        assertThat(admitted("my-writer", "my-raft")).containsExactlyInAnyOrder(READS.split(" "));
        assertThat(admitted("my-operator", "my-raft")).containsExactlyInAnyOrder(OPERATES.split(" "));
        assertThat(admitted("my-operator", "theirs")).containsExactlyInAnyOrder(DISCOVERY.split(" "));
    }

    @Test
    void theNodesOfOtherClustersMayOnlyShipAndTakeLeases() {
        Map.of("site", LEASES, "n2", SHIPS).forEach((holder, operations) -> {
            TlsFiles certificate = credentials.certificate(holder);
            assertThat(admitted(certificate, Optional.empty(), "my-raft"))
                    .containsExactlyInAnyOrder((DISCOVERY + " " + operations).split(" "));
            assertThat(admitted(certificate, Optional.empty(), "theirs"))
                    .containsExactlyInAnyOrder(DISCOVERY.split(" "));
            for (String command : List.of("kv get my-raft apple", "kv put my-raft apple 4")) {
                CommandRun run = CommandRun.of(
                        (command + " --server " + nodes.address(1) + credentials.certificateOptions(holder))
                                .split(" "));
                assertThat(run.status()).as("%s: %s", command, run).isEqualTo(ExitCode.REFUSED.status());
            }
        });
    }

    private static Set<String> admitted(String token, String shard) throws IOException {
        return admitted(credentials.noCertificate(), Optional.of(credentials.token(token)), shard);
    }

    /** The arguments name another cluster, so a call that passes the role check has no effect. */
    private static Set<String> admitted(TlsFiles tls, Optional<AccessToken> token, String shard) {
        ObjectNode arguments = DescriptorJson.object()
                .put("shard", shard)
                .put("cluster", UUID.randomUUID().toString());
        Set<String> admitted = new TreeSet<>(NodeModules.operations(node));
        try (AdminClient admin = new AdminClient(Optional.of(tls), token)) {
            for (String operation : NodeModules.operations(node)) {
                try {
                    admin.call(nodes.address(1), operation, arguments, TIMEOUT);
                } catch (AdminException e) {
                    if (e.error().equals(PermissionDeniedException.ERROR)) {
                        admitted.remove(operation);
                    }
                }
            }
        }
        return admitted;
    }

    @Test
    void aClientFollowsARouteButReadsNoOtherMetadata() throws IOException {
        Path file = Files.writeString(directory.resolve("routes.yaml"), "routes: {users: {hash: [my-raft, my-paxos]}}");
        run("operator", 1, "topology apply " + file + " --yes");
        try (QuorateClient client = QuorateClient.create(ClientConfig.of(nodes.address(1))
                .withTls(credentials.noCertificate())
                .withToken(credentials.token("my-writer")))) {
            for (ShardId closed : List.of(ShardId.METADATA, new ShardId("theirs"))) {
                assertThatThrownBy(() -> KvClient.of(client.shard(closed)).get(Bytes.utf8("node/n1")))
                        .hasMessageContaining("has no role on shard " + closed);
            }
            assertThat(Router.open(client, "users")
                            .at(KEY)
                            .appendAndWait(KvCommand.put(KEY, KEY).encode()))
                    .isInstanceOf(Committed.class);
        }
    }

    @Test
    void permissionsOpenOnlyTheListedRequestsAndFollowASplit() throws Exception {
        for (String shard : List.of("market-1", "rival")) {
            run("operator", 1, "shards create " + shard + " --replicas 1 --application bazaar");
        }
        Path file = Files.writeString(directory.resolve("market.yaml"), "routes: {market: {hash: [market-1]}}");
        run("operator", 1, "topology apply " + file + " --yes");
        try (LimitedCallers callers = new LimitedCallers(credentials, nodes.address(1), http)) {
            callers.sendTheListedRequests("ann", 1);
            callers.tryEachForbiddenWay();
            run("operator", 1, "shards split market-1 --yes");
            callers.askTheParentOfASplit(new ShardId("market-1"));
            callers.sendTheListedRequests("bob", 2);
            callers.tryEachForbiddenWay();
            callers.mixListedAndForbiddenCommands();
            callers.followAChangeOfTheFile();
        }
        assertThat(admitted("web", "rival")).isEmpty();
    }

    @Test
    void aPrimaryShipsOnlyToItsOwnStandbys() {
        run("operator", 2, "init");
        Map.of("grpc", nodes.address(1), "http", "https://" + http).forEach((shard, address) -> {
            run("operator", 2, "shards create " + shard + " --replicas 1");
            run("operator", 2, "kv put " + shard + " apple 3");
            for (String standby : List.of("my-" + shard, "their-" + shard)) {
                run("operator", 1, "standby create " + standby + " --replicas 1");
                attempt(
                        "operator",
                        2,
                        "standby attach " + shard + " " + address + " --as " + standby + " --name " + standby);
            }
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(run("my-reader", 1, "kv get my-" + shard + " apple --consistency eventual"))
                        .isEqualTo("3");
                assertThat(attempt("operator", 2, "slots list " + shard + " --json")
                                .out())
                        .contains("has no role on shard their-" + shard);
            });
            run("my-operator", 1, "standby promote my-" + shard + " --yes");
        });
    }

    @Test
    void aShippedStateCannotBringSlots() {
        run("operator", 1, "standby create my-copy --replicas 1");
        ShippedState part = new ShippedState(
                new ShippedState.Copy(1, LogHistory.of(new UUID(1, 1)), new Lsn(1), 0, 0),
                0,
                false,
                false,
                new ShippedState.Range(Keyspace.SYSTEM.ordinal(), Bytes.EMPTY, Optional.empty()),
                List.of(new ShippedState.Row(Bytes.utf8("slots"), KEY)));
        ShipRequest request = new ShipRequest(
                new ShardId("my-copy"),
                0,
                Lsn.ZERO,
                LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4)));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.standbys()
                                .orElseThrow()
                                .take(request)
                                .join()
                                .message())
                        .contains("must not contain slots"));
    }
}
