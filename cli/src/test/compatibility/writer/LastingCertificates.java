package fixture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Issues certificates for a hundred years. Those of {@code quorate certs} last one year, and a fixture is never replaced. */
final class LastingCertificates {
    private static final String PASSWORD = "fixture";

    private LastingCertificates() {}

    /** Writes ca.crt, and NODE.crt and NODE.key for a node on loopback. The authority's key is not kept. */
    static void write(Path directory, String node) throws IOException {
        Path file = directory.resolve("keys.p12");
        generate(file, "ca", "-ext", "bc:c");
        generate(file, node, "-signer", "ca", "-ext", "san=ip:127.0.0.1", "-ext", "eku=serverAuth,clientAuth");
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
            writePem(directory.resolve("ca.crt"), "CERTIFICATE", store.getCertificate("ca").getEncoded());
            writePem(directory.resolve(node + ".crt"), "CERTIFICATE", store.getCertificate(node).getEncoded());
            writePem(directory.resolve(node + ".key"), "PRIVATE KEY", store.getKey(node, PASSWORD.toCharArray()).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read the keys in " + file, e);
        }
        Files.delete(file);
    }

    private static void generate(Path file, String name, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-keystore", file.toString(), "-storepass", PASSWORD, "-alias", name, "-dname", "CN=" + name,
                "-keyalg", "EC", "-groupname", "secp256r1", "-startdate", "-1d", "-validity", "36500"));
        command.addAll(List.of(options));
        int status = new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
        if (status != 0) {
            throw new IOException(command + " exited with " + status);
        }
    }

    private static void writePem(Path file, String type, byte[] content) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(file, "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n");
    }
}
