package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.wire.FullForm;
import io.quorate.tables.wire.RefusalText;
import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.Optional;

/**
 * A request was refused, and has changed nothing. A handler throws this to undo its writes, timers and events, and {@link TableClient}
 * throws it to the caller with the same message and code. Any other exception of a command's handler becomes a refusal with
 * the code {@link #HANDLER_FAILED}. That is part of the shard's history, so fix the bug only for a new {@link Reads#version}.
 *
 * <p>The message is a command's result, so it must be the same on every replica. A caller other than a {@code TableClient} finds the code at
 * its end, as in {@code the balance is 5 [code: no-funds]}.
 */
@Stable
public final class Refusal extends RuntimeException {
    /** An insert has met a row with its key. */
    public static final String DUPLICATE_KEY = "duplicate-key";

    /** Another row has the same values in a unique index. */
    public static final String DUPLICATE_VALUE = "duplicate-value";

    /** The request needs an index that cannot be read yet, and may succeed later. */
    public static final String INDEX_NOT_READY = "index-not-ready";

    /** The shard has too many undelivered messages to {@linkplain Writes#send send} another, or an outbox is full. The request may succeed later. */
    public static final String BACKLOG_FULL = "backlog-full";
    /** The key that seals the cursors of pages has not reached the node or the shard yet. The request may succeed later. */
    public static final String CURSOR_NOT_READY = "cursor-not-ready";

    /** A key belongs to another shard. */
    public static final String WRONG_SHARD = "wrong-shard";

    /** A key, row, event, message, timer or result cannot be stored. */
    public static final String BAD_VALUE = "bad-value";

    /** A request cannot be decoded, or has a bad cursor or limit. */
    public static final String BAD_REQUEST = "bad-request";

    /** The client and the shard declare the request or its result with different fields, or the client would erase a field that it lacks. */
    public static final String SCHEMA_MISMATCH = FullForm.REFUSAL;

    /** The handler has thrown another exception, which the nodes have logged. */
    public static final String HANDLER_FAILED = "handler-failed";

    private static final long serialVersionUID = 1;

    /** Null if there is none, because an {@code Optional} is not serializable. */
    private final String code;

    private final boolean fromLibrary;

    /** Null if there is none. */
    private String callId;

    public Refusal(String reason) {
        this(null, reason, false);
    }

    /** @param code for programs to decide on: up to 64 lower-case letters, digits and dashes, of which the first is a letter */
    public Refusal(String code, String reason) {
        this(code, reason, false);
        if (!RefusalText.CODE.matcher(code).matches()) {
            throw new IllegalArgumentException("the code " + CodecException.quote(code)
                    + " must be up to 64 lower-case letters, digits and dashes, and begin with a letter");
        }
    }

    private Refusal(String code, String reason, boolean fromLibrary) {
        super(Objects.requireNonNull(reason, "reason"));
        this.code = code;
        this.fromLibrary = fromLibrary;
    }

    /** Returns one of the library's own refusals. */
    static Refusal of(String code, String reason) {
        return new Refusal(code, reason, true);
    }

    /**
     * Returns the code that the handler gave, or one of this class's constants. Below feature level 13, the library's refusals of commands
     * may have none.
     */
    public Optional<String> code() {
        return Optional.ofNullable(code);
    }

    /** Returns the text that a shard answers with. Old entries keep their results, in which the library's refusals have no codes. */
    String encode(boolean libraryCodes) {
        return new RefusalText(getMessage(), code().filter(any -> !fromLibrary || libraryCodes)).encode();
    }

    static Refusal decode(String answer) {
        RefusalText text = RefusalText.decode(answer);
        return new Refusal(text.code().orElse(null), text.message(), false);
    }

    /** Returns the message of a failure or, if a record's constructor has caused it with a refusal, that of the refusal. */
    static String reasonOf(RuntimeException failure) {
        return failure.getCause() instanceof Refusal refusal ? refusal.getMessage() : failure.getMessage();
    }

    /** Returns the id by which {@code quorate tables requests --id} finds the call, if a {@code TableClient} has thrown this. */
    public Optional<String> callId() {
        return Optional.ofNullable(callId);
    }

    Refusal ofCall(String id) {
        Refusal copy = new Refusal(code, getMessage(), fromLibrary);
        copy.callId = id;
        return copy;
    }
}
