package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.RoutePermissions;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessFileTest {
    @TempDir
    private Path directory;

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("access.yaml"), text);
    }

    @Test
    void everyMistakeIsNamedWithItsLine() throws IOException {
        Path file = write("""
                certificates:
                  reader: [a, 'b*c']
                  writer: [a]
                  admin: [d]
                tokens:
                  - {name: x, role: node, sha256: abc}
                  - {name: y, role: reader, sha256: abc}
                  - {name: z, role: king}
                """);
        assertThatThrownBy(() -> AccessFile.read(file, Optional.empty()))
                .hasMessageContainingAll(
                        ":2: 'certificates.reader': 'b*c'",
                        "'a' is listed twice",
                        ":4: unknown key",
                        ":6: token 'x' cannot have the role node",
                        ":7: token 'y' needs its SHA-256",
                        "no role 'king'",
                        "'tokens.sha256' is missing");
    }

    @Test
    void eachMistakeInAnIssuerIsNamed() throws IOException {
        String good = "{name: login, issuer: i, audience: a, keys: 'https://k', routes: {s: {queries: [Q]}}}";
        Map.of(
                        good.replace("https", "http"),
                        "plain http is allowed only on loopback",
                        good.replace("'https://k'", "absent.json"),
                        "absent.json cannot be read",
                        good.replace("'https://k'", "access.yaml"),
                        "is not a JSON Web Key Set",
                        good.replace("login", "Log|in"),
                        "lower-case letters",
                        good.replace("audience: a, ", ""),
                        "'issuers.audience' is missing",
                        good.replace(", routes: {s: {queries: [Q]}}", ""),
                        "gives its users no permissions",
                        good.replace("routes:", "role: writer, routes:"),
                        "unknown key",
                        good.replace("routes:", "grants: [{claim: c, value: v}], routes:"),
                        "a grant needs 'routes'",
                        good + ", " + good.replace("issuer: i", "issuer: j"),
                        "two issuers have the name 'login'")
                .forEach((issuers, cause) -> assertThatThrownBy(
                                () -> AccessFile.read(write("issuers: [" + issuers + "]"), Optional.empty()))
                        .hasMessageContaining(cause));

        assertThat(AccessFile.read(write("issuers: [" + good + "]"), Optional.empty())
                        .issuerOf("i"))
                .isPresent();
    }

    @Test
    void aTokenThatWasPastedIntoTheFileIsNotQuoted() throws IOException {
        String secret = AccessToken.generate().secret();
        Path file = write(secret + ": reader");
        assertThatThrownBy(() -> AccessFile.read(file, Optional.empty()))
                .hasMessageContaining("contains a token")
                .hasMessageNotContaining(secret);
    }

    @Test
    void onlyAValidFileThatHasStoppedChangingIsApplied() throws IOException {
        Path file = write("certificates: {reader: [a]}");
        AccessPolicy first = AccessFile.read(file, Optional.empty());
        AccessControl control = new AccessControl(new NodeId("n1"), Optional.of(first));
        AccessFile watched = new AccessFile(file, Optional.empty(), control);
        Files.delete(file);
        watched.poll();
        for (String text :
                List.of("certificates: [", "certificates: [", "certificates:", "certificates: {writer: [a]}")) {
            write(text);
            watched.poll();
            assertThat(control.policy()).contains(first);
            assertThat(control.rejection()).as(text).isPresent();
        }
        watched.poll();
        assertThat(control.rejection()).isEmpty();
        assertThat(control.policy())
                .contains(AccessPolicy.builder()
                        .certificate("a", AccessRole.WRITER)
                        .build());
    }

    @Test
    void theMostSpecificNameAndShardDecideTheRole() throws IOException {
        AccessPolicy policy = AccessFile.read(write("""
        certificates:
          operator: ['*']
          reader: [reports]
          shards:
            checkout: {'shop-*': writer, shop-prices: reader}
            reports: {'*': operator}
        """), Optional.empty());
        Caller checkout = policy.ofCertificate(new X500Principal("CN=checkout"));
        Caller reports = policy.ofCertificate(new X500Principal("CN=reports"));

        assertThat(checkout.role()).isEmpty();
        assertThat(checkout.shards().on(new ShardId("shop-1"))).contains(AccessRole.WRITER);
        assertThat(checkout.shards().on(new ShardId("shop-prices"))).contains(AccessRole.READER);
        assertThat(checkout.shards().on(new ShardId("shop"))).isEmpty();
        assertThat(reports.role()).contains(AccessRole.READER);
        assertThat(reports.has(AccessRole.OPERATOR, new ShardId("shop"))).isTrue();
        assertThat(reports.has(AccessRole.OPERATOR, ShardId.METADATA)).isFalse();
    }

    @Test
    void permissionsAreReadAsTheBuilderMakesThem() throws IOException {
        String hash = "a".repeat(64);
        Path file = write("""
        certificates:
          routes:
            payer: {market: {commands: [Settle], outboxes: [payments]}}
        tokens:
          - {name: web, routes: {market: {queries: [Cart]}}, sha256: %s}
        """.formatted(hash));

        assertThat(AccessFile.read(file, Optional.empty()))
                .isEqualTo(AccessPolicy.builder()
                        .certificateOnRoutes(
                                "payer",
                                Map.of("market", new RoutePermissions(Set.of("Settle"), Set.of(), Set.of("payments"))))
                        .tokenOnRoutes(
                                "web", Map.of("market", new RoutePermissions(Set.of(), Set.of("Cart"), Set.of())), hash)
                        .build());
    }

    @Test
    void permissionsThatWouldNotDoWhatTheySayAreRefused() throws IOException {
        Path file = write("""
        certificates:
          writer: [a]
          routes:
            a: {market: {commands: [Pay]}}
            b: {meta: {queries: [Get]}}
            c: {'shop-*': {queries: [Get]}}
            d: {market: {commands: ['*']}}
            e: {market: {command: [Pay]}}
            f: {market: {commands: [Pay Ship]}}
            g: {}
        tokens:
          - {name: h, role: reader, routes: {market: {commands: [Pay]}}, sha256: abc}
        """);

        assertThatThrownBy(() -> AccessFile.read(file, Optional.empty()))
                .hasMessageContainingAll(
                        "permissions on routes cannot restrict a role",
                        "'meta' is open only",
                        "'shop-*' is not the name of a route",
                        "'*' is not the name of one command",
                        "did you mean 'certificates.routes.e.market.commands'",
                        "'Pay Ship' is not the name",
                        "list at least one route",
                        ":12: 'routes' cannot restrict 'role'");
    }

    @Test
    void rolesOnShardsThatWouldNotDoWhatTheySayAreRefused() throws IOException {
        Path file = write("""
        certificates:
          writer: [a]
          shards:
            a: {orders: reader}
            b: {meta: reader, 'x*y': reader, orders: node}
        tokens:
          - {name: c, role: writer, shards: {}, sha256: abc}
          - {name: d, role: writer, shards: [orders], sha256: abc}
        """);

        assertThatThrownBy(() -> AccessFile.read(file, Optional.empty()))
                .hasMessageContainingAll(
                        "cannot restrict the role writer",
                        "'meta' is open only",
                        "'x*y' is neither",
                        "not node",
                        ":7: 'shards' lists no shard",
                        ":8: 'tokens.shards' is a section");
    }
}
