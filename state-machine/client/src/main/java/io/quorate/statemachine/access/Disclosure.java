package io.quorate.statemachine.access;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The rule for every message that leaves a node: a {@link StoredText} goes only to a caller that may read its shard. Any other caller gets
 * an id in its place, and the node's log has the text under that id. Thread-safe.
 *
 * <p>Equal texts get one id, so a watch does not take a repeated refusal for a change. The id is a hash under a key that only this process
 * has, so a caller cannot compute it for a guess.
 */
public final class Disclosure {
    /** Callers cause these lines, so they must not be able to flood the log. */
    static final int MAX_LINES_PER_MINUTE = 600;

    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LOGGED_CHARS = 2000;
    private static final int ID_BYTES = 8;
    private static final String HMAC = "HmacSHA256";

    private final NodeId node;
    private final Consumer<String> log;
    private final LongSupplier nanos;

    // Guarded by this.
    private final Set<String> loggedThisMinute = new HashSet<>();
    private long minuteBeganNanos;
    /** Is created at its first use, because most processes never need it. */
    private Optional<Mac> ids = Optional.empty();

    Disclosure(NodeId node, Consumer<String> log, LongSupplier nanos) {
        this.node = node;
        this.log = log;
        this.nanos = nanos;
        this.minuteBeganNanos = nanos.getAsLong();
    }

    /** Returns a message as a caller may see it. */
    public String shownTo(Caller caller, String message) {
        return shown(caller, message, false);
    }

    /** Does the same for all messages in a JSON document. It must not be given rows or results, whose text may look like a mark. */
    public Bytes jsonShownTo(Caller caller, Bytes json) {
        if (caller.has(AccessRole.OPERATOR)) {
            return json;
        }
        String whole = json.utf8();
        String shown = shown(caller, whole, true);
        return shown.equals(whole) ? json : Bytes.utf8(shown);
    }

    private String shown(Caller caller, String text, boolean json) {
        return StoredText.filter(text, json, shard -> mayRead(caller, shard), details -> withhold(caller, details));
    }

    private static boolean mayRead(Caller caller, Optional<ShardId> shard) {
        return shard.map(id -> id.equals(ShardId.METADATA)
                        ? caller.has(AccessRole.OPERATOR)
                        : caller.has(AccessRole.READER, id))
                .orElseGet(() -> caller.has(AccessRole.READER));
    }

    private String withhold(Caller caller, String details) {
        String id;
        boolean isNew;
        synchronized (this) {
            long now = nanos.getAsLong();
            if (now - minuteBeganNanos >= MINUTE_NANOS) {
                minuteBeganNanos = now;
                loggedThisMinute.clear();
            }
            id = idOf(details);
            if (loggedThisMinute.size() >= MAX_LINES_PER_MINUTE && !loggedThisMinute.contains(id)) {
                return "(withheld; node " + node + " has logged too many such details in this minute)";
            }
            isNew = loggedThisMinute.add(id);
        }
        if (isNew) {
            log.accept("withheld " + id + " from " + AuditLog.printable(caller.name(), AuditLog.MAX_NAME_CHARS) + ": "
                    + AuditLog.printable(details, MAX_LOGGED_CHARS));
        }
        return "(withheld; see " + id + " in the log of node " + node + ")";
    }

    private String idOf(String details) {
        if (ids.isEmpty()) {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            try {
                Mac mac = Mac.getInstance(HMAC);
                mac.init(new SecretKeySpec(key, HMAC));
                ids = Optional.of(mac);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JVM lacks " + HMAC, e);
            }
        }
        return HexFormat.of().formatHex(ids.get().doFinal(details.getBytes(StandardCharsets.UTF_8)), 0, ID_BYTES);
    }
}
