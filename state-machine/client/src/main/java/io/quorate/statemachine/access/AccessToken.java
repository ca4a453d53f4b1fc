package io.quorate.statemachine.access;

import io.quorate.topology.api.Stable;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** A bearer token (RFC 6750). Nodes keep only its hash. Neither {@link #toString} nor any error message shows the secret. */
@Stable
public final class AccessToken {
    /** The start of every generated token, by which secret scanners can recognize it. */
    public static final String PREFIX = "quorate_";

    private static final int RANDOM_BYTES = 32;
    private static final int MAX_FILE_BYTES = 4096;
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._~+/=-]{32,512}");
    private static final Pattern FOREIGN_CHARACTER = Pattern.compile("[^A-Za-z0-9._~+/=-]");

    private final String secret;

    private AccessToken(String secret) {
        this.secret = secret;
    }

    /** Returns a new token with 256 random bits. */
    public static AccessToken generate() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return new AccessToken(PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random));
    }

    /**
     * Wraps a secret, without the white space around it.
     *
     * @throws IllegalArgumentException if it is too short to be safe, or does not fit in an HTTP header
     */
    public static AccessToken of(String secret) {
        String stripped = TextInput.withoutMarks(secret).strip();
        if (!FORM.matcher(stripped).matches()) {
            throw new IllegalArgumentException(
                    "a token is one line of 32 to 512 letters, digits and characters of ._~+/=-, but "
                            + flawOf(stripped));
        }
        return new AccessToken(stripped);
    }

    private static String flawOf(String text) {
        if (text.indexOf('\0') >= 0) {
            return "this one is not UTF-8 text; save the file as UTF-8";
        }
        if (text.lines().count() > 1) {
            return "this one has " + text.lines().count() + " lines";
        }
        return FOREIGN_CHARACTER
                .matcher(text)
                .results()
                .findFirst()
                .map(found -> "character " + found.end() + " of this one is none of these")
                .orElse("this one has " + text.length() + " characters");
    }

    /**
     * Reads a file that holds one token, in UTF-8, or in UTF-16 with a byte order mark.
     *
     * @throws IllegalArgumentException if it holds something else
     */
    public static AccessToken read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return of(TextInput.decodeLeniently(in.readNBytes(MAX_FILE_BYTES)));
        }
    }

    public String secret() {
        return secret;
    }

    /** Returns the hash by which a policy knows this token, as 64 hexadecimal digits. */
    public String sha256() {
        return HexFormat.of().formatHex(hash(secret));
    }

    /** Tokens are long and random, so a fast hash without salt is enough. */
    static byte[] hash(String secret) {
        return Sha256.of(Bytes.utf8(secret));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessToken token && MessageDigest.isEqual(hash(secret), hash(token.secret));
    }

    @Override
    public int hashCode() {
        return sha256().hashCode();
    }

    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
