package io.quorate.cli.tls;

import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Makes self-signed certificates for 127.0.0.1 with the JDK's keytool, as PEM files. */
public final class TestCertificates {
    private static final char[] PASSWORD = "password".toCharArray();

    private TestCertificates() {}

    /** Files {@code name.crt} and {@code name.key}, valid today; the certificate is its own authority. */
    public static TlsFiles make(Path directory, String name, String algorithm) throws Exception {
        return make(directory, name, algorithm, List.of());
    }

    /** The same with more options for keytool, for example another period of validity. */
    public static TlsFiles make(Path directory, String name, String algorithm, List<String> options)
            throws IOException, InterruptedException, GeneralSecurityException {
        return generate(directory.resolve(name + ".p12"), "own", name, algorithm, options);
    }

    /** An EC certificate that is signed by one from {@link #make}, and trusts that one. */
    public static TlsFiles issue(TlsFiles authority, String name, List<String> options)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path store = Path.of(authority.certificate().toString().replaceFirst("crt$", "p12"));
        List<String> signed = new ArrayList<>(List.of("-signer", "own"));
        signed.addAll(options);
        TlsFiles issued = generate(store, name, name, "EC", signed);
        return new TlsFiles(issued.certificate(), issued.privateKey(), authority.certificate(), true);
    }

    private static TlsFiles generate(Path store, String alias, String name, String algorithm, List<String> options)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path directory = store.getParent();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                // The store is temporary, and deriving its keys would take a third of keytool's time.
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                algorithm,
                "-dname",
                "CN=" + name,
                "-ext",
                "san=ip:127.0.0.1",
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass",
                new String(PASSWORD)));
        command.addAll(options);
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes());
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool: " + output);
        }
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD);
        }
        Path certificate = pem(
                directory.resolve(name + ".crt"),
                "CERTIFICATE",
                keys.getCertificate(alias).getEncoded());
        Path key = pem(
                directory.resolve(name + ".key"),
                "PRIVATE KEY",
                keys.getKey(alias, PASSWORD).getEncoded());
        return new TlsFiles(certificate, key, certificate, true);
    }

    /** Whether a server at a port of this machine agrees to speak a version of TLS, with somebody who has its own certificate. */
    public static boolean speaks(int port, TlsFiles files, String protocol) throws IOException {
        SSLSocketFactory sockets = TlsMaterial.load(files).context().getSocketFactory();
        try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", port)) {
            socket.setEnabledProtocols(new String[] {protocol});
            socket.startHandshake();
            return true;
        } catch (SSLHandshakeException refused) {
            return false;
        }
    }

    private static Path pem(Path file, String kind, byte[] content) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(file, "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
    }
}
