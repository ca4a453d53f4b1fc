package io.quorate.statemachine.client.tls;

import io.quorate.wal.io.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The contents of a PEM file (RFC 7468) at one moment. Text between the blocks is ignored, and one file may hold both certificates and
 * a key.
 */
record PemFile(Path path, String text) {
    private static final int MOST_BYTES = 4 << 20;
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /** The text between a BEGIN line and its END line. */
    record Block(String label, String body) {
        byte[] decode() {
            return Base64.getMimeDecoder().decode(body);
        }
    }

    static PemFile ofCertificates(Path path) {
        try {
            return read(path);
        } catch (IOException e) {
            throw TlsFileException.ofCertificates(path, unreadable(e), e);
        }
    }

    static PemFile ofKey(Path path) {
        try {
            return read(path);
        } catch (IOException e) {
            throw TlsFileException.ofKey(path, unreadable(e), e);
        }
    }

    private static PemFile read(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw new IOException("it is larger than " + MOST_BYTES + " bytes");
            }
            return new PemFile(path, TextInput.decodeLeniently(bytes));
        }
    }

    private static String unreadable(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "cannot be read: there is no such file";
        }
        return "cannot be read: " + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage());
    }

    /** Returns the complete blocks whose label has this ending. */
    List<Block> blocks(String labelEnding) {
        return BLOCK.matcher(text)
                .results()
                .map(found -> new Block(found.group(1), found.group(2)))
                .filter(block -> block.label().endsWith(labelEnding))
                .toList();
    }

    /** Returns at least one certificate, in the order of the file. */
    List<X509Certificate> certificates() {
        if (BLOCK.matcher(text).replaceAll("").contains("-----BEGIN")) {
            throw TlsFileException.ofCertificates(path, "is incomplete: a BEGIN line has no END line", null);
        }
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks("CERTIFICATE")) {
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.decode())));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw TlsFileException.ofCertificates(path, "holds a damaged certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw TlsFileException.ofCertificates(
                    path, "holds no certificate in PEM format ('BEGIN CERTIFICATE')", null);
        }
        return List.copyOf(found);
    }

    /** Leaves out the text, which may be a private key. */
    @Override
    public String toString() {
        return path.toString();
    }
}
