package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.net.ListenAddress;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The files of a running node are replaced. Each certificate is its own authority, so a renewal also changes what is trusted. */
@Tag("integration")
class TlsRenewalTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private TlsFiles install(TlsFiles files) throws IOException {
        return new TlsFiles(
                write("node.crt", files.certificate()),
                write("node.key", files.privateKey()),
                write("ca.crt", files.trusted()),
                true);
    }

    private Path write(String name, Path source) throws IOException {
        return Files.writeString(directory.resolve(name), Files.readString(source));
    }

    private NodeDaemon start(String name) throws IOException {
        List<Integer> ports = FreePorts.pick(2);
        String text = """
                node: %1$s
                listen: 127.0.0.1:%2$d
                http: 127.0.0.1:%3$d
                dataDirectory: %1$s
                memory: 32MiB
                preset: many-shards
                tls: {certificate: node.crt, key: node.key, ca: ca.crt}
                """.formatted(name, ports.get(0), ports.get(1));
        return NodeDaemon.start(
                ConfigFile.parse(directory.resolve("n.yaml"), text),
                ApplicationCatalog.of(List.of(KvApplication::new)));
    }

    private static ClusterAdmin admin(NodeDaemon node, TlsFiles files) {
        return new ClusterAdmin(List.of(node.config().listen().toString()), Optional.of(files), PATIENCE, line -> {});
    }

    private static void assertBothPortsPresent(NodeDaemon node, TlsFiles files) throws IOException {
        TlsMaterial client = TlsMaterial.load(files);
        X509Certificate expected = client.keys().chain().get(0);
        for (ListenAddress address :
                List.of(node.config().listen(), node.config().http().orElseThrow())) {
            try (SSLSocket socket =
                    (SSLSocket) client.context().getSocketFactory().createSocket(address.host(), address.port())) {
                socket.startHandshake();
                assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(expected);
            }
        }
    }

    private static double secondsLeft(NodeDaemon node, TlsFiles files, String file) throws Exception {
        URI metrics = URI.create("https://" + node.config().http().orElseThrow() + "/metrics");
        String prefix = "quorate_tls_expiry_seconds{file=\"" + file + "\"";
        return HttpClient.newBuilder()
                .sslContext(TlsMaterial.load(files).context())
                .build()
                .send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void aRenewalIsUsedInBothDirectionsOnceItIsComplete() throws Exception {
        TlsFiles old = TestCertificates.make(directory, "old", "EC", List.of("-validity", "100"));
        TlsFiles renewed = TestCertificates.make(directory, "renewed", "RSA", List.of("-validity", "200"));
        TlsFiles installed = install(old);
        try (NodeDaemon n1 = start("n1");
                ClusterAdmin admin = admin(n1, installed);
                QuorateClient client = client(n1, installed)) {
            admin.init(1);
            admin.typed().createShard(SHARD, "kv", List.of(), 1);

            String certificate = Files.readString(renewed.certificate());
            Files.writeString(installed.certificate(), certificate.substring(0, certificate.length() / 2));
            Files.delete(installed.trusted());
            assertBothPortsPresent(n1, old);
            Files.writeString(installed.certificate(), certificate); // the key is still the old one
            assertBothPortsPresent(n1, old);
            try (ClusterAdmin newChannels = admin(n1, installed)) {
                assertThat(newChannels.find(SHARD).peers()).hasSize(1);
            }
            assertThat(secondsLeft(n1, old, "certificate")).isBetween(days(99), days(101));

            install(renewed);
            assertBothPortsPresent(n1, renewed);
            assertThat(secondsLeft(n1, renewed, "certificate")).isBetween(days(199), days(201));
            assertThat(secondsLeft(n1, renewed, "ca")).isBetween(days(199), days(201));
            try (NodeDaemon n2 = start("n2")) { // it has never trusted the old certificate
                admin.addPeer(SHARD, n2.config().listen().toString(), true);
                KvClient kv = KvClient.of(client.shard(SHARD));
                kv.put(Bytes.utf8("k"), Bytes.utf8("v"));
                assertThat(kv.get(Bytes.utf8("k"))).isPresent();
            }
        }
    }

    @Test
    void aTrustedCertificateForAnotherHostIsRefusedByCommandsAndClients() throws Exception {
        TlsFiles installed = install(TestCertificates.make(directory, "numeric", "EC"));
        try (NodeDaemon node = start("n1")) {
            String byName = "localhost:" + node.config().listen().port();
            try (ClusterAdmin admin = new ClusterAdmin(List.of(byName), Optional.of(installed), PATIENCE, line -> {});
                    QuorateClient client = client(byName, installed, Duration.ofSeconds(5))) {
                assertThatThrownBy(() -> admin.find(SHARD)).hasMessageContaining("for another address");
                assertThatThrownBy(() -> client.shard(SHARD).queryAndWait(Bytes.utf8("k")))
                        .hasMessageContaining("for another address");
            }
        }
    }

    private static double days(int days) {
        return Duration.ofDays(days).toSeconds();
    }

    private static QuorateClient client(NodeDaemon node, TlsFiles files) {
        return client(node.config().listen().toString(), files, PATIENCE);
    }

    private static QuorateClient client(String address, TlsFiles files, Duration timeout) {
        GrpcTlsConfig tls = new GrpcTlsConfig(
                files.privateKey().toFile(),
                files.certificate().toFile(),
                files.trusted().toFile(),
                true);
        return QuorateClient.create(ClientConfig.of(address).withTls(tls).withTimeout(timeout));
    }

    @Test
    void anExpiryIsLoggedBeforehandAndNamedAfterwards() throws Exception {
        TlsFiles authority = TestCertificates.make(directory, "authority", "EC", List.of("-ext", "bc:c"));
        install(authority);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.quorate.statemachine.node.watch.CertificateWatch");
        logger.addAppender(log);
        try (NodeDaemon node = start("n1")) {
            install(TestCertificates.issue(authority, "brief", List.of("-startdate", "-1d+20S", "-validity", "1")));
            for (String words : List.of("'CN=brief' expires at", "'CN=brief' expired at")) {
                await(words)
                        .atMost(PATIENCE)
                        .until(() -> log.list.stream()
                                .anyMatch(event -> event.getFormattedMessage().contains(words)));
            }
            try (ClusterAdmin admin = admin(node, authority)) {
                assertThatThrownBy(() -> admin.init(1)).hasMessageContaining("the node's certificate has expired");
                install(authority);
            }
            assertBothPortsPresent(node, authority);
        } finally {
            logger.detachAppender(log);
        }
    }
}
