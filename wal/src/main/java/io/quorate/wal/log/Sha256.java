package io.quorate.wal.log;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256 digests. */
public final class Sha256 {
    /** Looking up a new digest takes about as long as hashing a short command. */
    private static final ThreadLocal<MessageDigest> REUSED = ThreadLocal.withInitial(Sha256::newDigest);

    private Sha256() {}

    /** Returns a new digest, for content that arrives in parts. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no SHA-256", e);
        }
    }

    /** Returns the 32 bytes of the content's digest. */
    public static byte[] of(Bytes content) {
        MessageDigest digest = REUSED.get();
        digest.reset(); // An error may have ended its last use.
        digest.update(content.buffer());
        return digest.digest();
    }
}
