package io.quorate.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.node.ArchiveKey;
import io.quorate.cli.yaml.YamlFile;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that users write read alike with a byte order mark, CRLF and UTF-16. */
class WindowsFilesTest {
    @TempDir
    private Path directory;

    private Path saved(String text, String charset) throws IOException {
        return Files.writeString(
                Files.createTempFile(directory, "saved", ""),
                Character.toString(0xfeff) + text.replaceAll("\r?\n", "\r\n"),
                Charset.forName(charset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void tokensArchiveKeysAndYamlAreRead(String charset) throws IOException {
        AccessToken token = AccessToken.generate();
        assertThat(AccessToken.read(saved(token.secret() + "\n", charset))).isEqualTo(token);
        assertThat(ArchiveKey.read(saved("4A".repeat(16) + "\n", charset)).utf8())
                .isEqualTo("J".repeat(16));
        assertThat(YamlFile.read(saved("node: n1\n", charset)).lines()).containsExactly("node: n1");
    }

    @Tag("integration")
    @Test
    void pemFilesAreRead() throws Exception {
        TlsFiles clean = TestCertificates.make(directory, "own", "EC");
        for (String charset : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            TlsMaterial read = TlsMaterial.load(new TlsFiles(
                    saved(Files.readString(clean.certificate()), charset),
                    saved(Files.readString(clean.privateKey()), charset),
                    saved(Files.readString(clean.trusted()), charset),
                    true));
            assertThat(read.trust().trusted()).isEqualTo(TlsMaterial.loadTrusted(clean.trusted()));
        }
    }

    @Test
    void aRefusedTokenIsExplainedButNotShown() {
        String secret = AccessToken.generate().secret();
        Map.of(
                        secret + "\n" + secret,
                        "2 lines",
                        "Bearer " + secret,
                        "character 7",
                        "short",
                        "5 characters",
                        secret + "\0",
                        "not UTF-8")
                .forEach((text, cause) -> assertThatThrownBy(() -> AccessToken.of(text))
                        .hasMessageContaining(cause)
                        .hasMessageNotContaining(secret));
    }
}
