package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Main;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.core.ConditionFactory;

/** Three node processes with TLS and roles, behind nginx and HAProxy. The tokens have roles only on the shards {@code users-*}. */
final class BalancedCluster {
    static final Duration PATIENCE = Duration.ofMinutes(3);
    static final String PAGE = "https://shop.example.com";
    static final String ROUTE = "/api/v1/shards/users";

    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    final NodeProcesses nodes;
    final Balancer nginx;
    final Balancer haproxy;
    final HttpClient http;
    final String writerToken;
    final String readerToken;

    private final ProcessCluster processes;
    private final Path tls;
    private final List<Integer> httpPorts = FreePorts.pick(3);

    /** Starts only the balancers. All processes end with {@code processes}. */
    BalancedCluster(ProcessCluster processes) throws IOException, InterruptedException, GeneralSecurityException {
        this.processes = processes;
        tls = processes.directory().resolve("tls");
        String hosts = "127.0.0.1,nodes.example.org,n1=n1.example.org,n2=n2.example.org,n3=n3.example.org";
        run("certs", "init", tls.toString(), "--hosts", hosts);
        run("certs", "issue", tls.toString(), "tls", "--hosts", Balancer.HOST + ",127.0.0.1");
        Files.writeString(
                tls.resolve("tls.pem"),
                Files.readString(tls.resolve("tls.crt")) + Files.readString(tls.resolve("tls.key")));
        writerToken = token("writer");
        readerToken = token("reader");
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(trusting(tls.resolve("ca.crt")))
                .build();
        nodes = new NodeProcesses(
                processes, 3, JVM, "memory: 32MiB\nhttpHosts: [" + Balancer.HOST + "]\nhttpOrigins: [" + PAGE + "]\n");
        nginx = Balancer.nginx(processes, tls, httpPorts);
        haproxy = Balancer.haproxy(processes, tls, httpPorts);
    }

    private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private String token(String role) throws IOException {
        Path file = tls.resolve(role + ".token");
        String entry = run(
                "certs", "token", "app-" + role, "--role", role, "--only-shards", "users-*", "--save", file.toString());
        Files.writeString(tls.resolve("access.yaml"), entry, StandardOpenOption.APPEND);
        return Files.readString(file).strip();
    }

    /** Starts the nodes, and creates the route {@code users} to the shard {@code users-1}. */
    void startNodes() throws IOException {
        String peers = String.join("', '", nodes.addresses(3));
        for (int node = 1; node <= 3; node++) {
            nodes.launch(
                    node,
                    "http: 127.0.0.1:" + httpPort(node) + "\nbootstrap: {peers: ['" + peers
                            + "'], shards: [{name: users-1}]}\n"
                            + Files.readString(tls.resolve("n" + node + ".snippet.yaml")));
        }
        awaitReady();
        Path routes =
                Files.writeString(processes.directory().resolve("routes.yaml"), "routes: {users: {hash: [users-1]}}\n");
        operate("topology", "apply", routes.toString(), "--yes");
    }

    /** Waits until all nodes are ready, and both balancers lead to the shard. */
    void awaitReady() {
        for (int port : httpPorts) {
            eventually().untilAsserted(() -> assertStatus(200, request(port, "/ready")));
        }
        for (Balancer balancer : balancers()) {
            eventually()
                    .untilAsserted(() -> assertStatus(200, asReader(balancer.port(), "/api/v1/shards/users-1/keys")));
        }
    }

    List<Balancer> balancers() {
        return List.of(nginx, haproxy);
    }

    int httpPort(int node) {
        return httpPorts.get(node - 1);
    }

    static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(PATIENCE);
    }

    HttpRequest.Builder asReader(int port, String path) {
        return request(port, path).header("Authorization", "Bearer " + readerToken);
    }

    HttpResponse<String> assertStatus(int status, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isEqualTo(status);
        return response;
    }

    static ConditionFactory eventually() {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    /** Runs a command with the operator's certificate. */
    void operate(String... command) {
        Stream<String> connection = Stream.of(
                "--server=" + String.join(",", nodes.addresses(3)),
                "--timeout=" + PATIENCE.toSeconds(),
                "--tls-ca=" + tls.resolve("ca.crt"),
                "--tls-cert=" + tls.resolve("operator.crt"),
                "--tls-key=" + tls.resolve("operator.key"));
        run(Stream.concat(Stream.of(command), connection).toArray(String[]::new));
    }

    static String run(String... command) {
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        int code = Main.commandLineFor(command)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(errors, true))
                .execute(command);
        assertThat(code).as("%s: %s%s", List.of(command), out, errors).isZero();
        return out.toString();
    }
}
