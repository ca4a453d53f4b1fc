package io.quorate.statemachine.client.trace;

import io.quorate.wal.log.RejectReason;
import java.util.Locale;
import java.util.Optional;

/** How a call has ended. The code is one of the library's or of a handler, and never a message. */
public record CallEnding(Outcome outcome, Optional<String> code) {
    public static final CallEnding OK = new CallEnding(Outcome.OK, Optional.empty());

    /** The code of a handler's exception. */
    public static final String HANDLER_FAILED = "handler-failed";

    /** A refusal is the answer to what the caller has asked for, and a failure is the service's fault. */
    public enum Outcome {
        OK,
        REFUSED,
        FAILED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static CallEnding refused(String code) {
        return code.equals(HANDLER_FAILED) ? failed(code) : new CallEnding(Outcome.REFUSED, Optional.of(code));
    }

    public static CallEnding failed(String code) {
        return new CallEnding(Outcome.FAILED, Optional.of(code));
    }

    public static CallEnding of(RejectReason reason) {
        return switch (reason) {
            case DEADLINE, DISK_FULL, UNAVAILABLE -> failed(reason.name());
            default -> refused(reason.name());
        };
    }
}
