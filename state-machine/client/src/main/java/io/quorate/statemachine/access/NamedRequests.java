package io.quorate.statemachine.access;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An application that can tell which permission the bytes of a request need. A limited caller can send nothing to any other application.
 * Transport threads call these methods, so they must be quick and run none of the user's code. Each may throw {@link
 * IllegalArgumentException} for malformed bytes.
 */
public interface NamedRequests {
    /** Returns empty if the command needs a role. */
    Optional<Permission> permissionOfCommand(Bytes command);

    /** Returns empty if the query needs a role. */
    Optional<Permission> permissionOfQuery(Bytes query);

    /** Returns the query to run in place of a limited caller's, so that a description of the service quotes none of its data. */
    Bytes queryForLimitedCaller(Bytes query);

    /**
     * Returns a command's refusal as a limited caller gets it.
     *
     * @param shown replaces each {@link StoredText} in a message
     */
    Bytes refusalForLimitedCaller(Bytes refusal, UnaryOperator<String> shown);

    /** Does the same for the answer to a query, if that is a refusal. */
    Bytes answerForLimitedCaller(Bytes answer, UnaryOperator<String> shown);
}
