package io.quorate.cli.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.raft.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys in the forms in which tools write them. */
@Tag("integration")
class KeyFormsTest {
    @TempDir
    private Path directory;

    private static PrivateKey key(TlsFiles files) {
        FileKeyManager keys = TlsMaterial.load(files).keys();
        return keys.getPrivateKey(keys.chooseServerAlias("", null, null));
    }

    private static String pem(String label, String body) {
        return "-----BEGIN " + label + "-----\r\n" + body + "\r\n-----END " + label + "-----\r\n";
    }

    /** The PKCS#1 or SEC1 key is the end of the PKCS#8 form, after a header whose length depends on the kind of key. */
    @ParameterizedTest
    @CsvSource({"RSA, 2048, 26", "EC, 256, 28", "EC, 384, 25"})
    void pkcs1AndSec1KeysAreReadAlsoFromTheFileOfTheCertificate(String algorithm, String bits, int headerBytes)
            throws Exception {
        TlsFiles files = TestCertificates.make(directory, "own", algorithm, List.of("-keysize", bits));
        byte[] pkcs8 = key(files).getEncoded();
        String body = Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, headerBytes, pkcs8.length));
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                pem("EC PARAMETERS", "BggqhkjOPQMBBw==")
                        + pem(algorithm + " PRIVATE KEY", body)
                        + Files.readString(files.certificate()));
        assertThat(key(new TlsFiles(both, both, files.trusted(), true)).getEncoded())
                .isEqualTo(pkcs8);
    }

    @ParameterizedTest
    @CsvSource({"Ed25519, 255, Ed25519", "EC, 521, EC P-521", "RSASSA-PSS, 2048, RSASSA-PSS"})
    void aKindOfKeyThatGrpcCannotUseIsRefusedByName(String algorithm, String bits, String name) throws Exception {
        TlsFiles files = TestCertificates.make(directory, "own", algorithm, List.of("-keysize", bits));
        assertThatThrownBy(() -> TlsMaterial.load(files)).hasMessageContaining("own.crt has a key of type " + name);
    }

    @Test
    void anEncryptedKeyIsRefusedWithTheWayToDecryptIt() throws Exception {
        TlsFiles files = TestCertificates.make(directory, "own", "EC");
        for (String text : List.of(
                pem("ENCRYPTED PRIVATE KEY", "AAAA"), pem("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\r\n\r\nAAAA"))) {
            Files.writeString(files.privateKey(), text);
            assertThatThrownBy(() -> TlsMaterial.load(files)).hasMessageContainingAll("is encrypted", "openssl pkey");
        }
    }
}
