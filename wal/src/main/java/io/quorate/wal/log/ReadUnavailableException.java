package io.quorate.wal.log;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.Optional;

/** A read of the consistency asked for cannot be served here and now. */
@Stable
public final class ReadUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RejectReason reason;

    /** A name, because exceptions are serializable; null if there is none. */
    private final String owner;

    /** Null if there is none. */
    private String callId;

    /**
     * @param reason why, for programs
     * @param message why, and what to do, for people
     */
    public ReadUnavailableException(RejectReason reason, String message) {
        this(reason, message, Optional.empty());
    }

    /** The same with the shard that a key went to. */
    public ReadUnavailableException(RejectReason reason, String message, Optional<ShardId> owner) {
        super(message);
        this.owner = owner.map(ShardId::value).orElse(null);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** For {@link RejectReason#WRONG_SHARD}, returns the shard that the key went to. */
    public Optional<ShardId> owner() {
        return Optional.ofNullable(owner).map(ShardId::new);
    }

    /** Why. */
    public RejectReason reason() {
        return reason;
    }

    /** Returns the id by which {@code quorate tables requests --id} finds the call, if a {@code TableClient} has thrown this. */
    public Optional<String> callId() {
        return Optional.ofNullable(callId);
    }

    @Internal
    public ReadUnavailableException ofCall(String id) {
        ReadUnavailableException copy = new ReadUnavailableException(reason, getMessage(), owner());
        copy.callId = id;
        return copy;
    }
}
