package io.quorate.gossip.membership;

import static io.quorate.wal.membership.MembershipCounter.FOREIGN;
import static io.quorate.wal.membership.MembershipCounter.FORGED;
import static io.quorate.wal.membership.MembershipCounter.GARBLED;
import static io.quorate.wal.membership.MembershipCounter.REPLAYED;

import io.quorate.gossip.swim.SwimCore;
import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Binds each message to its cluster, and refuses one that has arrived before. For one thread at a time.
 *
 * <pre>
 * u32 magic "QSWM", u8 version, u8 keyed, uuid cluster, uuid run (random for each start), u64 counter
 * without a key  body, u32 CRC32C of all that precedes it
 * with a key     body in AES-256-GCM, with the header as associated data
 * </pre>
 *
 * <p>Each run has its own AES key, the HMAC-SHA256 of its id under the shared key, so the counter never repeats as a nonce. Without a key,
 * the seal stops accidents only, and authenticity and privacy are the transport's.
 */
final class MessageSeal {
    static final int MAX_BYTES = 60_000;
    static final int MIN_KEY_BYTES = 32;

    private static final int MAGIC = 0x5153574d;
    private static final int VERSION = 1;
    private static final int VERSION_AT = 4;
    private static final int KEYED_AT = 5;
    private static final int CLUSTER_AT = 6;
    private static final int RUN_AT = 22;
    private static final int COUNTER_AT = 38;
    private static final int HEADER_BYTES = 46;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    /** A sealed message is at most so much longer than its body. */
    static final int OVERHEAD_BYTES = HEADER_BYTES + TAG_BYTES;

    /** Bit i of {@code seen} is set if the counter {@code highest - i} has arrived. */
    private record Window(long highest, long seen) {}

    private final ClusterId cluster;
    private final Optional<SecretKeySpec> key;
    private final UUID run = UUID.randomUUID();
    /** By run, the least recently heard first. */
    private final Map<UUID, Window> windows = new LinkedHashMap<>(16, 0.75f, true);

    private long counter;

    MessageSeal(ClusterId cluster, Optional<Bytes> key) {
        if (key.isPresent() && key.get().length() < MIN_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "the key has " + key.get().length() + " bytes, but needs at least " + MIN_KEY_BYTES);
        }
        this.cluster = cluster;
        this.key = key.map(secret -> new SecretKeySpec(secret.toArray(), "HmacSHA256"));
    }

    Bytes seal(Bytes body) {
        ByteBuffer out =
                ByteBuffer.allocate(HEADER_BYTES + body.length() + (key.isPresent() ? TAG_BYTES : Integer.BYTES));
        out.putInt(MAGIC).put((byte) VERSION).put((byte) (key.isPresent() ? 1 : 0));
        out.putLong(cluster.value().getMostSignificantBits())
                .putLong(cluster.value().getLeastSignificantBits());
        out.putLong(run.getMostSignificantBits())
                .putLong(run.getLeastSignificantBits())
                .putLong(++counter);
        Bytes message = Bytes.wrap(out.array());
        if (key.isEmpty()) {
            out.put(body.buffer()).putInt(message.crc32c(0, HEADER_BYTES + body.length()));
            return Bytes.wrap(out.array());
        }
        try {
            out.put(cipher(Cipher.ENCRYPT_MODE, message).doFinal(body.toArray()));
            return Bytes.wrap(out.array());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot encrypt with AES-GCM", e);
        }
    }

    /** Returns the body. Only a message that passes every other check moves a replay window. */
    Bytes open(Bytes message) throws RefusedMessageException {
        int length = message.length();
        if (length < HEADER_BYTES + TAG_BYTES || length > MAX_BYTES || message.intAt(0) != MAGIC) {
            throw new RefusedMessageException(GARBLED, "its " + length + " bytes are not a membership message");
        }
        if (message.at(VERSION_AT) != VERSION) {
            throw new RefusedMessageException(
                    GARBLED, "it has version " + message.at(VERSION_AT) + ", and this build reads " + VERSION);
        }
        UUID sender = uuidAt(message, CLUSTER_AT);
        if (!sender.equals(cluster.value())) {
            throw new RefusedMessageException(FOREIGN, "it is of cluster " + sender + ", not of " + cluster);
        }
        if ((message.at(KEYED_AT) != 0) != key.isPresent()) {
            throw new RefusedMessageException(FORGED, "only one of the two members has a key");
        }
        Bytes body = key.isPresent() ? decrypt(message) : verify(message);
        checkFresh(uuidAt(message, RUN_AT), message.longAt(COUNTER_AT));
        return body;
    }

    private static Bytes verify(Bytes message) throws RefusedMessageException {
        int end = message.length() - Integer.BYTES;
        if (message.crc32c(0, end) != message.intAt(end)) {
            throw new RefusedMessageException(GARBLED, "its checksum is wrong");
        }
        return message.slice(HEADER_BYTES, end - HEADER_BYTES);
    }

    private Bytes decrypt(Bytes message) throws RefusedMessageException {
        try {
            byte[] sealed =
                    message.slice(HEADER_BYTES, message.length() - HEADER_BYTES).toArray();
            return Bytes.wrap(cipher(Cipher.DECRYPT_MODE, message).doFinal(sealed));
        } catch (AEADBadTagException e) {
            throw new RefusedMessageException(FORGED, "it was changed, or sealed with another key");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot decrypt with AES-GCM", e);
        }
    }

    private Cipher cipher(int mode, Bytes message) throws GeneralSecurityException {
        Mac derivation = Mac.getInstance("HmacSHA256");
        derivation.init(key.orElseThrow());
        byte[] runKey =
                derivation.doFinal(message.slice(RUN_AT, COUNTER_AT - RUN_AT).toArray());
        byte[] nonce = message.slice(HEADER_BYTES - NONCE_BYTES, NONCE_BYTES).toArray();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(runKey, "AES"), new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
        cipher.updateAAD(message.slice(0, HEADER_BYTES).toArray());
        return cipher;
    }

    private void checkFresh(UUID sender, long number) throws RefusedMessageException {
        Window window = windows.getOrDefault(sender, new Window(0, 1));
        long ahead = number - window.highest();
        if (ahead > 0) {
            windows.put(sender, new Window(number, ahead >= Long.SIZE ? 1 : window.seen() << ahead | 1));
        } else if (ahead > -Long.SIZE && (window.seen() >>> -ahead & 1) == 0) {
            windows.put(sender, new Window(window.highest(), window.seen() | 1L << -ahead));
        } else {
            throw new RefusedMessageException(REPLAYED, "it has arrived before, or far too late");
        }
        if (windows.size() > 2 * SwimCore.MAX_MEMBERS) {
            windows.remove(windows.keySet().iterator().next());
        }
    }

    private static UUID uuidAt(Bytes message, int at) {
        return new UUID(message.longAt(at), message.longAt(at + Long.BYTES));
    }
}
