package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters that trust one CA, and each other's nodes. Only the first knows the token {@code operator}. */
@Tag("integration")
class SwitchoverRightsTest {
    @TempDir
    private Path directory;

    @Test
    void anOperatorOfOneClusterCannotUseTheRoleOfItsNodesInAnother() throws IOException, InterruptedException {
        TrialCredentials credentials = TrialCredentials.make(directory.resolve("tls"), "n1");
        AccessToken token = credentials.token("operator");
        Files.writeString(
                credentials.file("other.yaml"),
                credentials
                        .policy()
                        .replace(token.sha256(), AccessToken.generate().sha256()));
        String settings = credentials.settings("n1");
        try (LocalCluster a = LocalCluster.daemons(Files.createDirectory(directory.resolve("a")), settings)
                        .withHttp();
                LocalCluster b = LocalCluster.daemons(
                        Files.createDirectory(directory.resolve("b")), settings.replace("access.yaml", "other.yaml"))) {
            a.start(1);
            b.start(1);
            String atA = " --server " + a.address(1) + credentials.certificateOptions("operator");
            String atB = " --server " + b.address(1) + credentials.certificateOptions("operator");
            for (String command : List.of(
                    "init" + atA,
                    "init" + atB,
                    "shards create orders --replicas 1" + atA,
                    "standby create orders --replicas 1" + atB,
                    "standby attach orders " + b.address(1) + atA)) {
                CommandRun.run(command);
            }
            SwitchoverOptions options = SwitchoverOptions.of(new ShardId("orders"), List.of(b.address(1)));
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create("https://" + a.httpAddress("n1") + "/api/v1/shards/orders/switchover"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(
                            "{\"standby\":[\"" + b.address(1) + "\"],\"confirm\":true}"));
            HttpClient client = HttpClient.newBuilder()
                    .sslContext(TlsMaterial.load(credentials.certificate("operator"))
                            .context())
                    .build();

            try (ClusterAdmin admin = ClusterAdmin.of(credentials.noCertificate(), token, a.address(1))) {
                assertThatThrownBy(() -> OperationsAdmin.of(admin).startSwitchover(options))
                        .hasMessageContaining("unknown token has no role");
                HttpResponse<String> withToken = client.send(
                        request.copy()
                                .header("Authorization", "Bearer " + token.secret())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
                assertThat(withToken.body()).contains("NEEDS_CALLER", "unknown token has no role");
                assertThat(OperationsAdmin.of(admin).list()).isEmpty();
            }
            HttpResponse<String> withCertificate = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(withCertificate.statusCode()).as(withCertificate.body()).isEqualTo(202);
        }
    }
}
