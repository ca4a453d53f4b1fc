package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code node --check} refuses what would not start, or could not be reached. */
class NodeCheckTest {
    private static final String NODE = "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: data\n";
    private static final String TLS = "tls: {certificate: own.crt, key: own.key, ca: own.crt}\n";

    @TempDir
    private Path directory;

    private CommandRun check(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("n.yaml"), text);
        return CommandRun.of("node", "--config", file.toString(), "--check");
    }

    private void assertRefused(String text, int line, String cause) throws IOException {
        CommandRun run = check(text);
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("n.yaml:" + line, cause);
    }

    @Test
    void archivesAreAllowedAnywhereOnlyWhileTheirKeyIsAbsent() throws IOException {
        assertThat(check(NODE).out()).contains("archivePlaces: none");
        assertThat(check(NODE + "archivePlaces: []\n").out()).contains("archivePlaces: []");
        assertThat(check(NODE + "archivePlaces:\n").out()).contains("archivePlaces: []");
        assertThat(check(NODE + "archivePlaces: [logs, s3://bucket/a]\n").out())
                .contains("archivePlaces: [" + directory.resolve("logs") + ", s3://bucket/a]");
        assertRefused(NODE + "archivePlaces: [s3://bucket/a/../b]\n", 4, "s3://bucket/prefix");
    }

    @Test
    void theSettingsInForceFollowTheVerdictWithoutCredentials() throws IOException {
        CommandRun run = check(NODE + "log: {level: WARN}\ns3: {endpoint: 'https://ann:secret@s3.example.org'}\n");
        assertThat(run.out().lines().findFirst())
                .as(run.toString())
                .contains(directory.resolve("n.yaml") + " is in order");
        assertThat(run.out())
                .contains(
                        "log.level: warn",
                        "diskReserve: 64MiB",
                        "directIo: auto",
                        "rowCache: true",
                        "s3.endpoint: https://s3.example.org")
                .doesNotContain("secret");
        assertThat(check(NODE + "backupPlaces: ['s3://bucket/team@site']\n").out())
                .contains("[s3://bucket/team@site]");
        assertRefused(NODE + "backupPlaces: ['s3://ann:secret@bucket']\n", 4, "s3://bucket/prefix");
        assertThat(check(NODE + "s3: {endpoint: 'https://s3.example.org?token=secret@secret'}\n")
                        .out())
                .contains("s3.endpoint: https://<omitted>")
                .doesNotContain("secret");
        assertRefused(NODE + "log: {level: loud}\n", 4, "only error, warn, info, debug");
        assertRefused(NODE + "log: {format: xml}\n", 4, "only text, json");
    }

    @Test
    void aHostNameWithAnUnderscoreIsRefused() throws IOException {
        assertRefused(NODE + "advertise: app_node_1:7001\n", 4, "underscore");
        assertThat(CommandRun.of("status", "--server", "app_node_1:7001").err()).contains("underscore");
    }

    @Test
    void aDataDirectoryThatCannotBeOpenedIsRefused() throws IOException {
        Path data = Files.writeString(directory.resolve("data"), "");
        assertRefused(NODE, 3, "is not a writable directory");
        assertRefused(NODE.replace(": data", ": data/below"), 3, "is not a writable directory");
        Files.delete(data);
        Path foreign = Files.writeString(Files.createDirectory(data).resolve("notes.txt"), "");
        assertRefused(NODE, 3, "holds notes.txt");
        Files.delete(foreign);
        try (NodeDirectory running = NodeDirectory.open(data, new NodeId("n2"), new SecureRandom())) {
            assertRefused(NODE, 3, running.path() + " belongs to node n2");
            assertThat(check(NODE.replace("n1", "n2")).status()).isZero();
        }
    }

    @Test
    void aTakenPortIsAWarningUnlessTheNodeItselfRuns() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String node = NODE.replace("7001", Integer.toString(taken.getLocalPort()));
            CommandRun stopped = check(node);
            assertThat(stopped.status()).isZero();
            assertThat(stopped.err()).contains("which 'listen' names, cannot be bound");
            assertThat(directory.resolve("data")).doesNotExist();
            try (NodeDirectory running =
                    NodeDirectory.open(directory.resolve("data"), new NodeId("n1"), new SecureRandom())) {
                assertThat(check(node).err()).as(running.path().toString()).isEmpty();
            }
            assertThat(check(node).err()).contains("cannot be bound");
        }
    }

    @Test
    void unusablePlacesAndTooLittleSpaceAreWarnings() throws IOException {
        Files.writeString(directory.resolve("file"), "");
        CommandRun run = check(NODE + "archivePlaces: [file/a, new/a]\nbackupPlaces: [file]\ndiskReserve: 1000TiB\n");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.err())
                .contains("a, which 'archivePlaces' lists", "which 'backupPlaces' lists", "less than the reserve")
                .doesNotContain(directory.resolve("new").toString());
    }

    @Test
    void filesThatWouldFailTheStartAreRefused() throws IOException {
        Path data = directory.resolve("data");
        NodeDirectory.open(data, new NodeId("n1"), new SecureRandom()).close();
        Path shard = Files.createDirectory(data.resolve("shards")).resolve("orders.shard");
        Files.writeString(shard, "QUORATE-SHARD 1 damaged\n");
        assertThat(check(NODE).status()).isZero();
        Files.writeString(shard, "QUORATE-SHARD 9 00000000\n");
        assertRefused(NODE, 3, "newer version");
        Files.writeString(data.resolve("LOSSES"), "{");
        assertRefused(NODE, 3, "LOSSES is damaged");
    }

    @Test
    @Tag("integration")
    void addressesThatCannotBeBoundAreRefused() throws Exception {
        TestCertificates.make(directory, "own", "EC");
        assertRefused(NODE + "http: 0.0.0.0:7001\n" + TLS, 4, "overlaps with 'listen'");
        assertRefused(NODE + "http: 192.0.2.1:7101\n" + TLS, 4, "not an address of this machine");
    }

    @ParameterizedTest
    @Tag("integration")
    @CsvSource({
        "eku=serverAuth, 127.0.0.1, lacks clientAuth",
        "eku=clientAuth, 127.0.0.1, lacks serverAuth",
        "ku=keyAgreement, 127.0.0.1, lacks digitalSignature",
        "bc=ca:false, 127.0.0.2, is not for 127.0.0.2",
        "bc=ca:false, localhost, is not for localhost"
    })
    void aCertificateThatPeersWouldRefuseIsRefused(String extension, String host, String cause) throws Exception {
        TestCertificates.make(directory, "own", "EC", List.of("-ext", extension));
        assertRefused(NODE + TLS + "advertise: " + host + ":7001\n", 4, cause);
    }

    @Test
    @Tag("integration")
    void aCertificateThatExpiresSoonOrHasAnotherIssuerPassesWithAWarning() throws Exception {
        List<String> options = List.of("-startdate", "-99d", "-validity", "100", "-ext", "san=dns:localhost");
        TestCertificates.make(directory, "own", "EC", options);
        TestCertificates.make(directory, "other", "EC");
        CommandRun run = check(NODE + TLS.replace("ca: own", "ca: other") + "advertise: localhost:7001\n");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.err()).contains("'CN=own' expires at", "will not trust this node's certificate");
    }
}
