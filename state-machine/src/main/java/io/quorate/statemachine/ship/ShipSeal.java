package io.quorate.statemachine.ship;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Shows that a request over HTTP comes from whoever has the same key, as it is, now, and for the first time: HMAC-SHA256 (RFC 2104) over the
 * time, a nonce and a digest of the body. All three are headers, so that no stranger's body has to be kept. An answer is signed with the nonce of
 * its request. Thread-safe.
 */
public final class ShipSeal {
    public static final String TIME = "Quorate-Time";
    public static final String NONCE = "Quorate-Nonce";
    public static final String DIGEST = "Quorate-Digest";
    public static final String SIGNATURE = "Quorate-Signature";

    /** That clocks of sender and receiver may differ, transfer included. */
    public static final Duration MOST_SKEW = Duration.ofSeconds(60);

    /** A key that is shorter is easier to guess than the digest. */
    public static final int LEAST_KEY_BYTES = 32;

    /** In the place of the time, so that no answer passes for a request, nor the other way round. */
    private static final String ANSWER = "answer";

    private static final String HMAC = "HmacSHA256";
    private static final int NONCE_BYTES = 16;
    /** Within twice the skew; beyond it requests are refused until some are forgotten. */
    private static final int MOST_NONCES = 1 << 17;

    private final SecretKeySpec key;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    /** By the time that they are good for, and all of them. */
    private final TreeMap<Long, Set<String>> byTime = new TreeMap<>();

    private int nonces;

    /** @throws IllegalArgumentException if the key has fewer than {@value #LEAST_KEY_BYTES} bytes */
    public ShipSeal(byte[] key, InstantSource clock) {
        if (key.length < LEAST_KEY_BYTES) {
            throw new IllegalArgumentException("a key of " + key.length + " bytes; it needs " + LEAST_KEY_BYTES);
        }
        this.key = new SecretKeySpec(key, HMAC);
        this.clock = clock;
    }

    /** Headers for a body. */
    public Map<String, String> seal(byte[] body) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        String time = Long.toString(clock.millis());
        String once = HexFormat.of().formatHex(nonce);
        String digest = digest(body);
        return Map.of(TIME, time, NONCE, once, DIGEST, digest, SIGNATURE, sign(time, once, digest));
    }

    /** The header {@link #SIGNATURE} of the answer to the request with a nonce. */
    public String signAnswer(String nonce, byte[] body) {
        return sign(ANSWER, nonce, digest(body));
    }

    boolean isAnswer(String nonce, byte[] body, String signature) {
        return isSame(signAnswer(nonce, body), signature);
    }

    /** Whether a body is that of headers to which there was no {@link #objection}. */
    public static boolean isBodyOf(UnaryOperator<String> header, byte[] body) {
        return isSame(digest(body), header.apply(DIGEST));
    }

    /**
     * Why the headers of a request are not to be believed; empty if they are, and then not a second time. Ask {@link #isBodyOf} next.
     *
     * @param header value of a header by its name; null if it is not there
     */
    public Optional<String> objection(UnaryOperator<String> header) {
        String time = header.apply(TIME);
        String nonce = header.apply(NONCE);
        String digest = header.apply(DIGEST);
        String signature = header.apply(SIGNATURE);
        if (time == null || nonce == null || digest == null || signature == null) {
            return Optional.of(
                    "the headers " + TIME + ", " + NONCE + ", " + DIGEST + " and " + SIGNATURE + " are needed");
        }
        boolean readable = time.matches("\\d{1,15}")
                && nonce.matches("[0-9a-f]{" + 2 * NONCE_BYTES + "}")
                && digest.matches("[0-9a-f]{64}");
        if (!readable || !isSame(sign(time, nonce, digest), signature)) {
            return Optional.of("the signature does not match: is the key the same on both sides?");
        }
        long then = Long.parseLong(time);
        long now = clock.millis();
        if (Math.abs(now - then) > MOST_SKEW.toMillis()) {
            return Optional.of("it was signed at " + Instant.ofEpochMilli(then) + ", and it is "
                    + Instant.ofEpochMilli(now) + " here: more than " + MOST_SKEW.toSeconds() + " s apart");
        }
        return once(nonce, then, now);
    }

    private synchronized Optional<String> once(String nonce, long then, long now) {
        Map<Long, Set<String>> old = byTime.headMap(now - MOST_SKEW.toMillis());
        nonces -= old.values().stream().mapToInt(Set::size).sum();
        old.clear();
        if (nonces >= MOST_NONCES) {
            return Optional.of("too many requests within " + 2 * MOST_SKEW.toSeconds() + " s; try again later");
        }
        if (!byTime.computeIfAbsent(then, time -> new HashSet<>()).add(nonce)) {
            return Optional.of("it was sent before");
        }
        nonces++;
        return Optional.empty();
    }

    /** In constant time. */
    private static boolean isSame(String expected, String given) {
        return MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.US_ASCII), given.getBytes(StandardCharsets.US_ASCII));
    }

    private static String digest(byte[] body) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(body));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no SHA-256", e);
        }
    }

    private String sign(String time, String nonce, String digest) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            mac.update((time + "\n" + nonce + "\n").getBytes(StandardCharsets.US_ASCII));
            mac.update(HexFormat.of().parseHex(digest));
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + HMAC, e);
        }
    }
}
