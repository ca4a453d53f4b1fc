package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.tls.FileTrustManager;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsCommandTest {
    @TempDir
    private Path directory;

    @Test
    void theSnippetPassesTheNodesCheckAndKeysArePrivate() throws IOException {
        Path tls = directory.resolve("it's #1");
        assertThat(CommandRun.of("certs", "init", tls.toString(), "--hosts", "n1=127.0.0.1,db.example.org")
                        .status())
                .isZero();
        for (String holder : List.of("ca", "n1", "n2", "n3", "operator", "writer", "reader")) {
            assertPrivate(tls.resolve(holder + ".key"));
        }
        String snippet = Files.readString(tls.resolve("n1.snippet.yaml"));
        assertThat(check(snippet).status()).isZero();
        assertThat(check(snippet.replace("n1.", "n2.")).err()).contains("is not for 127.0.0.1");
        assertThat(check(snippet.replace("n1.", "writer.")).err()).contains("does not give the role node", "CN=writer");
        assertThat(check("\naccessFile: access.yaml").err()).contains("needs a tls section");
    }

    private CommandRun check(String snippet) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n1.yaml"), "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: n1" + snippet);
        return CommandRun.of("node", "--check", "--config", file.toString());
    }

    private static void assertPrivate(Path file) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void nothingIsWrittenIfOneFileExists() throws IOException {
        Path existing = Files.writeString(directory.resolve("reader.key"), "mine");
        assertThat(CommandRun.of("certs", "init", directory.toString()).status())
                .isEqualTo(ExitCode.REFUSED.status());
        assertThat(CommandRun.of("certs", "token", "shop", "--save", existing.toString())
                        .err())
                .contains("exists already");
        assertThat(directory.toFile().list()).containsExactly("reader.key");
        assertThat(existing).hasContent("mine");
    }

    @Test
    void aTokenIsNeitherPrintedNorSentInPlainText() throws IOException {
        Path file = directory.resolve("shop.token");
        CommandRun made = CommandRun.run("certs token shop --save " + file);
        AccessToken token = AccessToken.read(file);
        assertPrivate(file);
        assertThat(made.toString()).contains(token.sha256()).doesNotContain(token.secret());
        assertThatThrownBy(() -> ClientConfig.of("127.0.0.1:1").withToken(token))
                .hasMessageContaining("plain text");
        assertThatThrownBy(() -> new AdminClient(Optional.empty(), Optional.of(token)))
                .hasMessageContaining("plain text");
    }

    @Test
    void anIssuedCertificateStillFitsItsKeyAndHostAfterARenewal() throws IOException {
        CommandRun.run("certs init " + directory + " --nodes n1");
        CommandRun.run("certs issue " + directory + " n4 --hosts 127.0.0.1 --valid-for 1d");
        String snippet = "\ntls: {certificate: n4.crt, key: n4.key, ca: ca.crt}";
        assertPrivate(directory.resolve("n4.key"));
        assertThat(certificate("n4").getNotAfter()).isBefore(certificate("n1").getNotAfter());

        CommandRun.run("certs renew " + directory + " n4 --valid-for 3653d");

        assertThat(certificate("n4").getNotAfter()).isEqualTo(certificate("ca").getNotAfter());
        assertThat(check(snippet)).returns(0, CommandRun::status).returns("", CommandRun::err);
    }

    @Test
    void onlyTheAuthoritysOwnCertificatesAreRenewed() throws IOException {
        CommandRun.run("certs init " + directory + " --nodes n1");
        CommandRun.run("certs init " + directory.resolve("other") + " --nodes n1");
        Files.copy(directory.resolve("other/n1.crt"), directory.resolve("foreign.crt"));
        Files.writeString(
                directory.resolve("n1.crt"), Files.readString(directory.resolve("n1.key")), StandardOpenOption.APPEND);

        Map.of(
                        "foreign",
                        "was not issued",
                        "ca",
                        "belongs to an authority",
                        "n1",
                        "also holds a key",
                        "absent",
                        "no such file",
                        "other/n1",
                        "HOLDER has")
                .forEach((holder, reason) -> assertThat(CommandRun.of("certs", "renew", directory.toString(), holder)
                                .err())
                        .contains(reason));
        assertThat(CommandRun.of("certs", "issue", directory.toString(), "ca").err())
                .contains("exists already");
    }

    @Test
    void aTokenWhoseOptionsWouldNotLimitItIsNotMade() {
        Path file = directory.resolve("web.token");
        Map.of(
                        "--commands Pay", "need --route",
                        "--route shop", "--route needs",
                        "--route shop --commands Pay --role writer", "in place of a role",
                        "--route shop --commands Pay --only-shards a", "in place of a role",
                        "--route shop --queries *", "'*' is not the name",
                        "--route meta --queries Get", "'meta' is open only")
                .forEach((options, reason) -> assertThat(
                                CommandRun.of(("certs token web --save " + file + " " + options).split(" "))
                                        .err())
                        .contains(reason));
        assertThat(file).doesNotExist();
    }

    private X509Certificate certificate(String holder) {
        return new FileTrustManager(directory.resolve(holder + ".crt"))
                .trusted()
                .get(0);
    }
}
