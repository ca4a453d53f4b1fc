package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.cli.command.CallerTrials;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Guests;
import io.quorate.cli.command.RawCall;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three nodes with the files of {@code certs init}. Nodes n4 and n5 are clusters of their own, which know the others as operators. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecuredClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private static final List<String> AUDITED = new CopyOnWriteArrayList<>();
    private static final AppenderBase<ILoggingEvent> RECORDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            AUDITED.add(event.getFormattedMessage());
        }
    };

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;
    private static LocalCluster nodes;
    private static AccessControl second;

    @BeforeAll
    static void startWithAPolicyOnTwoOfThreeNodes() throws IOException {
        RECORDER.start();
        AUDIT.addAppender(RECORDER);
        AUDIT.setLevel(Level.INFO);
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3,n4,n5");
        credentials.setPolicy(policyOf("n1, n2, n3")
                + CommandRun.run("certs token writer --role writer --save " + credentials.file("rotated.token"))
                        .out());
        nodes = LocalCluster.daemons(directory, node -> new Guests()).withHttp();
        nodes.start(1, credentials.settings("n1"));
        second = nodes.start(2, credentials.settings("n2")).node().access();
        nodes.start(3, credentials.settings("n3").replace("accessFile", "# accessFile"));
        String options = " --server " + nodes.servers(3) + credentials.certificateOptions("operator");
        CommandRun.run("init" + options);
        for (String engine : ENGINES) {
            CommandRun.run("shards create " + engine + " --consensus " + engine + options);
            CommandRun.run("kv put " + engine + " early 1 --concern all" + options);
        }
    }

    private static String policyOf(String members) throws IOException {
        return credentials
                .policy()
                .replaceFirst("node: .*", "node: [" + members + "]")
                .replace("[operator]", "[operator, 'n*']");
    }

    @AfterAll
    static void stop() throws IOException {
        AUDIT.detachAppender(RECORDER);
        AUDIT.setLevel(null);
        nodes.close();
    }

    private static CommandRun attempt(String token, int node, String command) {
        return CommandRun.of(
                (command + " --timeout 60s --server " + nodes.address(node) + credentials.tokenOptions(token))
                        .split(" "));
    }

    private static String run(String token, int node, String command) {
        CommandRun run = attempt(token, node, command);
        assertThat(run.status()).as("%s: %s", command, run).isZero();
        return run.out().strip();
    }

    private static Status voteAsReader() {
        ManagedChannel channel = GrpcWiring.connect(nodes.address(3), Optional.of(credentials.certificate("reader")));
        try {
            return new RawCall(channel, "ratis.grpc.RaftServerProtocolService/requestVote").finish();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    @Order(1)
    void aRestartSwitchesAccessOnAndEveryEngineKeepsWorking() throws IOException {
        assertThat(voteAsReader().getDescription())
                .as("without a policy, the call reaches Ratis")
                .contains("without a request");
        nodes.stop(3);
        nodes.start(3, credentials.settings("n3"));
        assertThat(voteAsReader().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        await().atMost(TIMEOUT).untilAsserted(() -> run("reader", 1, "status"));
        for (String shard : ENGINES) {
            run("writer", 1, "kv put " + shard + " late 2 --concern all");
            assertThat(run("reader", 3, "kv get " + shard + " early")).isEqualTo("1");
            assertThat(run("reader", 3, "kv get " + shard + " late --read-from secondary"))
                    .isEqualTo("2");
        }
    }

    @Test
    @Order(2)
    void aHandlerKnowsItsCallerAndNoClientChoosesIt() throws Exception {
        for (String engine : List.of("raft", "paxos")) {
            String shard = "guests-" + engine;
            run("operator", 1, "shards create " + shard + " --application guests --consensus " + engine);
            CallerTrials trials = new CallerTrials(nodes, credentials, new ShardId(shard));
            trials.everyInterfaceAndReplicaHasTheSameName();
            trials.noClientChoosesItsName();
            run("operator", 1, "verify " + shard);
            run("operator", 1, "log tail " + shard);
            run("operator", 1, "shards remove " + shard + " --yes");
        }
    }

    @Test
    void aReaderSeesTheClusterAndAWriterFollowsASlot() {
        for (String command : List.of(
                "nodes list",
                "members",
                "shards list",
                "peers list paxos",
                "leader show raft",
                "topology show",
                "failover status",
                "failover plan",
                "failover history",
                "slots list raft",
                "standby list raft",
                "kv scan raft",
                "log tail raft",
                "conflicts list gossip")) {
            run("reader", 2, command);
        }
        run("operator", 1, "slots create paxos billing");
        run("writer", 1, "kv put paxos followed 1");
        assertThat(run("writer", 1, "log tail paxos --slot billing --json")).contains("\"lsn\"");
        assertThat(run("writer", 1, "log tail paxos --slot billing --json")).doesNotContain("\"lsn\"");
    }

    @Test
    void aRefusedCommandNamesTheCallerAndTheRole() {
        for (String command : List.of(
                "shards create more",
                "shards remove raft --yes",
                "peers remove raft n2",
                "nodes drain n2",
                "failover enable",
                "snapshot take raft",
                "raid status raft",
                "slots create raft more",
                "archive start raft " + directory.resolve("none"),
                "recover --lost n9 --dry-run")) {
            assertRefused(
                    attempt("writer", 1, command), "needs the role operator, but token writer has the role writer");
        }
        for (String shard : ENGINES) {
            assertRefused(
                    attempt("reader", 1, "kv put " + shard + " early 9"), "needs the role writer, but token reader");
            assertThat(run("reader", 1, "kv get " + shard + " early")).isEqualTo("1");
        }
        for (String command : List.of("status", "init", "members", "kv get raft early", "log tail raft")) {
            assertRefused(attempt("unknown", 1, command), "unknown token has no role");
        }
        assertThat(AUDITED)
                .filteredOn(line -> line.contains("refused: 'shards.remove'"))
                .as("it was not retried")
                .hasSize(1);
        assertThat(AUDITED).anyMatch(line -> line.contains("refused: appending to shard gossip"));
    }

    @Test
    void onlyAnOperatorsCommandForMessagesReachesTheApplicationButAWritersQueryDoes() {
        ShardId shard = new ShardId("raft");
        Bytes request = new Messages.Resolve(List.of(), false).encode();
        try (QuorateClient writer = clientOf("writer");
                QuorateClient operator = clientOf("operator")) {
            assertThat(writer.shard(shard).appendAndWait(request))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Rejected.class,
                            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
            assertThat(operator.shard(shard).appendAndWait(request)).asString().doesNotContain("PERMISSION_DENIED");
            assertThatThrownBy(() -> writer.shard(shard).queryAndWait(request))
                    .as("kv finds it malformed")
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void onlyAnOperatorCorrectsARowWhichIsAuditedWithoutItsValues() {
        ShardId shard = new ShardId("raft");
        Bytes secret = Bytes.utf8("secret");
        Bytes request = new Correction("orders", secret, Optional.empty(), Optional.of(secret)).encode();
        try (QuorateClient writer = clientOf("writer");
                QuorateClient operator = clientOf("operator")) {
            assertThat(writer.shard(shard).appendAndWait(request))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Rejected.class,
                            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
            assertThat(AUDITED).noneMatch(line -> line.contains("correcting a row"));
            assertThat(operator.shard(shard).appendAndWait(request)).asString().doesNotContain("PERMISSION_DENIED");
        }
        assertThat(AUDITED)
                .anyMatch(line -> line.matches(".* correcting a row of table orders in shard raft by .*operator.*"))
                .noneMatch(line -> line.contains("secret"));
    }

    private static QuorateClient clientOf(String name) {
        return QuorateClient.create(ClientConfig.of(nodes.address(1))
                .withTls(credentials.certificate(name))
                .withTimeout(TIMEOUT));
    }

    @Test
    void aNodeThatRefusesTheCallerIsNotTakenForLost() throws IOException {
        AccessPolicy policy = second.policy().orElseThrow();
        second.update(AccessPolicy.builder().certificate("n*", AccessRole.NODE).build());
        try {
            assertRefused(attempt("operator", 1, "recover --lost n2 --dry-run"), "unknown token has no role");
        } finally {
            second.update(policy);
        }
    }

    private static void assertRefused(CommandRun run, String message) {
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.REFUSED.status());
        assertThat(run.err()).contains(message);
    }

    @Test
    void anOperatorsTokenReachesChunksRestoresAndMirrors() throws IOException {
        Path input = Files.writeString(directory.resolve("input"), "striped");
        for (String command : List.of(
                "leader transfer paxos n3",
                "raid put raft file " + input + " --redundancy raid5:2+1",
                "raid get raft file --save " + directory.resolve("output"),
                "raid snapshot raft state --redundancy raid1:2",
                "restore restored --snapshot raft:state",
                "mirror paxos " + nodes.address(2) + " --into restored --once")) {
            run("operator", 1, command);
        }
        assertThat(directory.resolve("output")).hasContent("striped");
        assertThat(run("reader", 1, "kv get restored early")).isEqualTo("1");
        assertThat(AUDITED)
                .anyMatch(line -> line.matches(".* objects.change .* by token operator from 127.0.0.1"))
                .noneMatch(line -> line.contains(AccessToken.PREFIX));
    }

    @Test
    void theNodesOfOtherClustersShipAndArbitrateAsOperators() throws IOException {
        for (int site : List.of(4, 5)) {
            Files.writeString(credentials.file(site + ".yaml"), policyOf("n" + site));
            nodes.start(site, credentials.settings("n" + site).replace("access.yaml", site + ".yaml"));
            assertRefused(attempt("writer", site, "init"), "'cluster.join' needs the role operator");
            run("operator", site, "init");
        }
        run("operator", 1, "shards create shipped");
        run("operator", 4, "standby create shipped --replicas 1");
        run("operator", 5, "shards create arbiter --replicas 1");
        run("operator", 1, "standby attach shipped " + nodes.address(4));
        run("operator", 1, "standby arbiter set shipped " + nodes.address(5));
        run("writer", 1, "kv put shipped apple 3");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(run("reader", 4, "kv get shipped apple --consistency eventual"))
                        .isEqualTo("3"));
        assertThat(run("reader", 1, "standby arbiter status shipped")).contains("LEASED");
        assertThat(AUDITED).as("no node was refused").noneMatch(line -> line.matches(".*refused.* CN=n.*"));
    }
}
