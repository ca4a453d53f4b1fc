package io.quorate.tables;

import io.quorate.tables.keys.MustHaltException;
import io.quorate.wal.log.Bytes;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts positions with AES-256-GCM. The nonce is an HMAC of the content, so equal content gives equal bytes on every replica: commands stay
 * deterministic, and a watch sees no change. It is part of every apply function from feature level 14 on, and must not change. Pure.
 *
 * <pre>
 * the byte 2 | 12 bytes of nonce | encrypted: the content, the byte 1, and zeros up to a multiple of 32 bytes | 16 bytes of tag
 * </pre>
 */
final class CursorCipher {
    /** A plain cursor begins with 0 or 1, and a plain order with an integer. */
    private static final byte FORMAT = 2;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    private static final int BLOCK_BYTES = 32;
    private static final String HMAC = "HmacSHA256";

    /** What is sealed. Each has keys of its own, so that one cannot stand in for the other. The names are part of the format. */
    enum Part {
        CURSOR,
        ORDER
    }

    private CursorCipher() {}

    static boolean isSealed(Bytes bytes) {
        return !bytes.isEmpty() && bytes.at(0) == FORMAT;
    }

    static Bytes derive(Bytes key, String purpose) {
        return Bytes.wrap(hmac(key, Bytes.utf8(purpose).toArray()));
    }

    static Bytes seal(Bytes key, Part part, Bytes content) {
        byte[] padded = Arrays.copyOf(content.toArray(), (content.length() / BLOCK_BYTES + 1) * BLOCK_BYTES);
        padded[content.length()] = 1;
        byte[] sealed = new byte[HEADER_BYTES + padded.length + TAG_BYTES];
        sealed[0] = FORMAT;
        System.arraycopy(hmac(derive(key, part.name() + " nonce"), padded), 0, sealed, 1, NONCE_BYTES);
        try {
            cipher(Cipher.ENCRYPT_MODE, key, part, sealed).doFinal(padded, 0, padded.length, sealed, HEADER_BYTES);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
        return Bytes.wrap(sealed);
    }

    /** Returns empty unless {@link #seal} has made these bytes, with this key and for this part. */
    static Optional<Bytes> open(Bytes key, Part part, Bytes bytes) {
        if (!isSealed(bytes) || bytes.length() < HEADER_BYTES + BLOCK_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        byte[] sealed = bytes.toArray();
        try {
            byte[] padded = cipher(Cipher.DECRYPT_MODE, key, part, sealed)
                    .doFinal(sealed, HEADER_BYTES, sealed.length - HEADER_BYTES);
            int end = padded.length - 1;
            while (padded[end] == 0) {
                end--;
            }
            return Optional.of(Bytes.wrap(padded, 0, end));
        } catch (AEADBadTagException forged) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private static Cipher cipher(int mode, Bytes key, Part part, byte[] header) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derive(key, part.name()).toArray(), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 1, NONCE_BYTES));
        return cipher;
    }

    private static byte[] hmac(Bytes key, byte[] content) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key.toArray(), HMAC));
            return mac.doFinal(content);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** A refusal would differ from the result of a replica whose JVM has the algorithms. */
    private static RuntimeException unsupported(GeneralSecurityException cause) {
        return new MustHaltException("this JVM cannot seal cursors with AES-GCM and " + HMAC, cause);
    }
}
