package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/**
 * What a caller asks the cluster to do.
 *
 * @param id chosen by the caller, so that a repeated call starts nothing twice
 * @param arguments a record of the {@link ProcedureKind}
 * @param abort whether to undo the operation instead
 * @param timeoutMillis for how long a step may fail before the caller hears of it
 * @param followsProgress whether that timeout counts from the last progress of a copy
 */
public record Submission(
        String id, String kind, JsonNode arguments, boolean abort, long timeoutMillis, boolean followsProgress) {
    private static final long MAX_MILLIS = Long.MAX_VALUE / 1_000_000;

    public Submission {
        if (!id.matches("[a-z0-9-]{1,64}")) {
            throw new IllegalArgumentException("an operation's id has 1 to 64 lower-case letters, digits and hyphens");
        }
        checkMillis("timeoutMillis", timeoutMillis);
    }

    /** Refuses a time that is negative, or too long to be counted in nanoseconds. */
    public static void checkMillis(String name, long millis) {
        if (millis < 0 || millis > MAX_MILLIS) {
            throw new IllegalArgumentException(name + " must be from 0 to " + MAX_MILLIS + ", not " + millis);
        }
    }

    /** Returns what tells its caller from others that run the same operation. It is never zero. */
    long token() {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits() >>> 12 | 1;
    }

    Submission withArguments(Record next) {
        return new Submission(id, kind, AdminJson.write(next), abort, timeoutMillis, followsProgress);
    }

    /** Creates one with a new id. */
    public static Submission of(
            String kind, Record arguments, boolean abort, Duration timeout, boolean followsProgress) {
        return new Submission(
                kind + "-" + UUID.randomUUID().toString().substring(24),
                kind,
                AdminJson.write(arguments),
                abort,
                timeout.toMillis(),
                followsProgress);
    }
}
