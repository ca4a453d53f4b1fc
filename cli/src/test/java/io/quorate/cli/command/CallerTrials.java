package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.Guests.Enter;
import io.quorate.cli.command.Guests.Visitors;
import io.quorate.cli.command.Guests.WhoAmI;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.ClientRequest.Hello;
import io.quorate.statemachine.client.wire.RequestCodec;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.node.ops.TailOperations;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/** Calls a shard of {@link Guests} on three secured nodes in each way, honestly and under a false name. */
public record CallerTrials(LocalCluster nodes, TrialCredentials credentials, ShardId shard) {
    private static final Optional<String> ROOT = Optional.of("root");
    private static final Bytes ENTER =
            new TupleWriter().string("Enter").string("cellar").toBytes();
    private static final Bytes WHO =
            new TupleWriter().string("WhoAmI").string("hall").toBytes();

    private QuorateClient client(String token) throws IOException {
        return QuorateClient.create(ClientConfig.of(nodes.address(1))
                .withTls(credentials.noCertificate())
                .withToken(credentials.token(token)));
    }

    private QuorateClient clientWithCertificate(String name) {
        return QuorateClient.create(ClientConfig.of(nodes.address(1)).withTls(credentials.certificate(name)));
    }

    private TableClient tables(QuorateClient client) {
        return TableClient.of(Guests.SCHEMA, client.shard(shard));
    }

    /** Returns the status and the body.  */
    private String post(int node, String token, String path, Bytes body, String... key) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                null,
                new TrustManager[] {
                    TlsMaterial.load(credentials.certificate("operator")).trust()
                },
                null);
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("https://" + nodes.httpAddress("n" + node) + "/api/v1/shards/" + shard + path))
                .header("Authorization", "Bearer " + credentials.token(token).secret())
                .header("Content-Type", body.at(0) == '{' ? "application/json" : "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body.toArray()));
        Stream.of(key).forEach(value -> request.header("Idempotency-Key", value));
        HttpResponse<String> response = HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** The token 'rotated' must have the name 'writer'. */
    public void everyInterfaceAndReplicaHasTheSameName() throws Exception {
        Bytes hall = Bytes.utf8("{\"room\":\"hall\"}");
        IdempotencyKey key = new IdempotencyKey("first");
        try (QuorateClient writer = client("writer");
                QuorateClient operator = clientWithCertificate("operator");
                QuorateClient node = clientWithCertificate("n2")) {
            assertThat(tables(writer).call(new Enter("hall"), key)).isEqualTo("writer");
            assertThat(tables(operator).call(new Enter("hall"))).isEqualTo("operator");
            assertThat(tables(node).call(new Enter("hall"))).isEqualTo("an anonymous caller");
            assertThat(tables(operator).call(new WhoAmI("hall"))).isEqualTo("operator");
            assertThat(tables(operator).call(new Enter("hall"), key)).isEqualTo("operator");
            for (int at = 1; at <= 3; at++) {
                assertThat(post(at, "rotated", "/commands/Enter", hall, key.value()))
                        .startsWith("200")
                        .contains("writer");
                assertThat(post(at, "operator", "/commands/Enter", hall, key.value()))
                        .startsWith("200")
                        .contains("operator");
                assertThat(post(at, "reader", "/queries/WhoAmI", hall))
                        .startsWith("200")
                        .contains("reader");
            }
            try (Watch<String> watch = tables(writer).watch(new WhoAmI("hall"))) {
                assertThat(watch.next()).isEqualTo("writer");
            }
            assertThat(post(1, "operator", "/commands/Enter", hall)).contains("operator");
            assertThat(tables(writer)
                            .withReads(ReadConsistency.LINEARIZABLE, ReadPreference.SECONDARY)
                            .call(new Visitors("hall")))
                    .containsExactly("writer", "operator", "an anonymous caller", "operator", "operator");
        }
    }

    public void noClientChoosesItsName() throws Exception {
        Bytes forged = CallerQuery.as(ROOT, WHO);
        try (QuorateClient writer = client("writer");
                AdminClient admin = new AdminClient(
                        Optional.of(credentials.noCertificate()), Optional.of(credentials.token("writer")))) {
            ShardClient posing = ClientWorkers.forwardedFor(ClientWorkers.direct(writer, shard), "root");
            assertThat(TableClient.of(Guests.SCHEMA, posing).call(new Enter("cellar")))
                    .isEqualTo("writer");
            assertThat(posing.queryAndWait(WHO).value().utf8()).contains("writer");
            assertThat(post(1, "writer", "/entries", ENTER)).startsWith("200").contains("writer");
            assertThat(post(1, "writer", "/entries", CallerQuery.as(ROOT, ENTER)))
                    .startsWith("400");
            assertThat(post(2, "writer", "/query", forged)).startsWith("200").contains("writer");
            LogOps.Answer answer = admin.call(
                    nodes.address(3), LogOps.QUERY, new LogOps.Query(shard, forged, Lsn.ZERO, 0), LocalCluster.TIMEOUT);
            assertThat(answer.answer().utf8()).contains("writer");
        }
        assertThat(callersInTheLogFor(VersionSupport.SERVICES))
                .contains("writer", "operator")
                .doesNotContain("root");
        assertThatThrownBy(() -> callersInTheLogFor(VersionSupport.OUTCOMES))
                .hasMessageContaining("this reader of the log runs a release before Quorate 0.9; upgrade");
        assertThat(askAsNode(Hello.OLDEST, forged)).contains("root");
    }

    private List<String> callersInTheLogFor(int featureLevelOfReader) {
        try (AdminClient admin = new AdminClient(Optional.of(credentials.certificate("operator")), Optional.empty())) {
            LogOps.Tail tail = new LogOps.Tail(shard, new Lsn(1), Optional.empty(), 0, featureLevelOfReader);
            List<LogEntry> entries = TailOperations.read(
                            admin.call(nodes.address(1), LogOps.TAIL, tail, LocalCluster.TIMEOUT))
                    .entries();
            assertThat(entries).anyMatch(entry -> entry.kind() == EntryKind.USER);
            return entries.stream()
                    .flatMap(entry -> entry.record().caller().stream())
                    .toList();
        }
    }

    private String askAsNode(int protocol, Bytes query) {
        ManagedChannel channel = GrpcWiring.connect(nodes.address(1), Optional.of(credentials.certificate("n2")));
        try {
            RawCall call = new RawCall(channel, QuorateMethods.STREAM.getFullMethodName())
                    .send(RequestCodec.encode(List.of(
                            new Hello(protocol, Optional.empty()),
                            new ClientRequest.QueryGroup(
                                    1,
                                    shard,
                                    ReadConsistency.LINEARIZABLE,
                                    30_000,
                                    List.of(query),
                                    Optional.empty()))));
            call.finish();
            return call.answers().stream().map(answer -> answer.joined().utf8()).collect(Collectors.joining());
        } finally {
            channel.shutdownNow();
        }
    }
}
