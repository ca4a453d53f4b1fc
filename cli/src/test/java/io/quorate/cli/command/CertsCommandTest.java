package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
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
}
