package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.log.Sha256;
import io.quorate.wal.ship.Compression;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Shows that a request over HTTP comes from whoever has the same key, as it is, now, and for the first time: HMAC-SHA256 (RFC 2104) over the
 * time, a nonce, the receiver's token and a digest of the body. All four are headers, so that no stranger's body has to be kept. An answer is signed
 * with the nonce of its request.
 *
 * <p>The token is random, and stands for one memory of nonces: another node has another one, and so has this one after a restart, or once its clock is
 * back at a time whose nonces it has forgotten. A sender learns it from a refusal, see {@link #introduction}. Thread-safe.
 */
public final class ShipSeal {
    public static final String TIME = "Quorate-Time";
    public static final String NONCE = "Quorate-Nonce";
    public static final String RECEIVER = "Quorate-Receiver";
    public static final String DIGEST = "Quorate-Digest";
    public static final String SIGNATURE = "Quorate-Signature";

    /** The address to which the sender has sent a request. Senders of release 0.4 and earlier name none. */
    private static final String ADDRESS = "Quorate-Address";

    private static final String ADDRESS_SIGNATURE = "Quorate-Address-Signature";

    /** All that a request needs. */
    public static final List<String> HEADERS = List.of(TIME, NONCE, RECEIVER, DIGEST, SIGNATURE);

    /** In the place of a token that is not known yet. */
    public static final String UNKNOWN_RECEIVER = "0".repeat(32);

    /** That clocks of sender and receiver may differ, transfer included. */
    public static final Duration MOST_SKEW = Duration.ofSeconds(60);

    /** A key that is shorter is easier to guess than the digest. */
    public static final int LEAST_KEY_BYTES = 32;

    /** In the place of the time, so that no answer passes for a request, nor the other way round. */
    private static final String ANSWER = "answer";

    /** The same for an {@link #introduction}. */
    private static final String INTRODUCTION = "receiver";

    private static final String HMAC = "HmacSHA256";
    private static final int NONCE_BYTES = 16;
    private static final Pattern RANDOM = Pattern.compile("[0-9a-f]{" + 2 * NONCE_BYTES + "}");
    /** Within twice the skew; beyond it requests are refused until some are forgotten. */
    private static final int MOST_NONCES = 1 << 17;

    private final SecretKeySpec key;
    private final InstantSource clock;
    private final List<String> ownAddresses;
    private final SecureRandom random = new SecureRandom();
    /** By the time that they are good for, and all of them. */
    private final TreeMap<Long, Set<String>> byTime = new TreeMap<>();

    private int nonces;
    /** Invariant: each nonce that was believed with it is remembered, or of a time up to {@link #forgottenMillis}. */
    private String token = randomHex();

    private long forgottenMillis = -1;

    /**
     * @param ownAddresses those for which a request must be signed, so that one for another receiver is refused; empty for any
     * @throws IllegalArgumentException if the key has fewer than {@value #LEAST_KEY_BYTES} bytes
     */
    public ShipSeal(byte[] key, InstantSource clock, List<String> ownAddresses) {
        if (key.length < LEAST_KEY_BYTES) {
            throw new IllegalArgumentException("a key of " + key.length + " bytes; it needs " + LEAST_KEY_BYTES);
        }
        this.key = new SecretKeySpec(key, HMAC);
        this.clock = clock;
        this.ownAddresses = List.copyOf(ownAddresses);
    }

    /** @throws IllegalArgumentException unless a standby can be attached at this address over HTTP */
    public static String checkAddress(String address) {
        if (!ShipTarget.isHttp(address)) {
            throw new IllegalArgumentException("'" + address + "' must be http://host:port or https://host:port");
        }
        return new ShipTarget(List.of(address), Optional.empty(), Compression.NONE)
                .addresses()
                .get(0);
    }

    /**
     * Headers for a body.
     *
     * @param receiver token of who is to believe it, or {@link #UNKNOWN_RECEIVER}
     */
    public Map<String, String> seal(byte[] body, String receiver) {
        String time = Long.toString(clock.millis());
        String once = randomHex();
        String digest = digest(body);
        String signature = sign(time, once, receiver + digest);
        return Map.of(TIME, time, NONCE, once, RECEIVER, receiver, DIGEST, digest, SIGNATURE, signature);
    }

    /** As {@link #seal(byte[], String)}, and signs the address to which the request is sent. */
    Map<String, String> seal(byte[] body, String receiver, String address) {
        Map<String, String> headers = new HashMap<>(seal(body, receiver));
        headers.put(ADDRESS, address);
        headers.put(ADDRESS_SIGNATURE, signAddress(headers.get(NONCE), address));
        return headers;
    }

    private String signAddress(String nonce, String address) {
        return sign(ADDRESS, nonce, digest(address.getBytes(StandardCharsets.UTF_8)));
    }

    private Optional<String> objectionToAddress(UnaryOperator<String> header) {
        if (ownAddresses.isEmpty()) {
            return Optional.empty();
        }
        String address = header.apply(ADDRESS);
        String signature = header.apply(ADDRESS_SIGNATURE);
        if (address == null || signature == null || !isSame(signAddress(header.apply(NONCE), address), signature)) {
            return Optional.of("this node has 'shippingAddresses', but the request has no signed address;"
                    + " upgrade the sender, and let proxies pass all Quorate-* headers");
        }
        return ownAddresses.stream().anyMatch(address::equalsIgnoreCase)
                ? Optional.empty()
                : Optional.of("it was sent to " + address + ", which is not in this node's 'shippingAddresses'");
    }

    private String randomHex() {
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** What requests have to be sealed for, to be believed here now. */
    public synchronized String token() {
        return token;
    }

    /** Headers for the answer to a request that met an {@link #objection}: the token, signed, if its sender has the key and lacks that; else none. */
    public Map<String, String> introduction(UnaryOperator<String> header) {
        String own = token();
        return isSigned(header) && !own.equals(header.apply(RECEIVER))
                ? Map.of(RECEIVER, own, SIGNATURE, sign(INTRODUCTION, header.apply(NONCE), own))
                : Map.of();
    }

    boolean isIntroduction(String nonce, String receiver, String signature) {
        return RANDOM.matcher(receiver).matches() && isSame(sign(INTRODUCTION, nonce, receiver), signature);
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
        if (!isComplete(header)) {
            return Optional.of("the headers " + String.join(", ", HEADERS) + " are needed");
        }
        if (!isSigned(header)) {
            return Optional.of("the signature does not match: is the key the same on both sides?"
                    + " Every byte of its file counts, including line ends and a byte order mark");
        }
        long then = Long.parseLong(header.apply(TIME));
        long now = clock.millis();
        if (Math.abs(now - then) > MOST_SKEW.toMillis()) {
            return Optional.of("it was signed at " + Instant.ofEpochMilli(then) + ", and it is "
                    + Instant.ofEpochMilli(now) + " here: more than " + MOST_SKEW.toSeconds() + " s apart");
        }
        return objectionToAddress(header).or(() -> once(header.apply(NONCE), header.apply(RECEIVER), then, now));
    }

    private static boolean isComplete(UnaryOperator<String> header) {
        return HEADERS.stream().map(header).allMatch(Objects::nonNull);
    }

    private boolean isSigned(UnaryOperator<String> header) {
        String time = header.apply(TIME);
        String nonce = header.apply(NONCE);
        String receiver = header.apply(RECEIVER);
        String digest = header.apply(DIGEST);
        return isComplete(header)
                && time.matches("\\d{1,15}")
                && RANDOM.matcher(nonce).matches()
                && RANDOM.matcher(receiver).matches()
                && digest.matches("[0-9a-f]{64}")
                && isSame(sign(time, nonce, receiver + digest), header.apply(SIGNATURE));
    }

    private synchronized Optional<String> once(String nonce, String receiver, long then, long now) {
        if (receiver.equals(token) && then <= forgottenMillis) { // the clock was set back
            token = randomHex();
            forgottenMillis = -1;
            byTime.clear();
            nonces = 0;
        }
        if (!receiver.equals(token)) {
            return Optional.of("it was signed for another receiver; sign it for the one in the header " + RECEIVER);
        }
        SortedMap<Long, Set<String>> old = byTime.headMap(now - MOST_SKEW.toMillis());
        forgottenMillis = old.isEmpty() ? forgottenMillis : old.lastKey();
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
        return HexFormat.of().formatHex(Sha256.newDigest().digest(body));
    }

    private String sign(String time, String nonce, String hex) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            mac.update((time + "\n" + nonce + "\n").getBytes(StandardCharsets.US_ASCII));
            mac.update(HexFormat.of().parseHex(hex));
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + HMAC, e);
        }
    }
}
