package io.quorate.failover.procedure;

import io.quorate.statemachine.service.AdminException;

/**
 * The cause of an {@link AdminException} that comes from an operation in the cluster. The caller's own connections have stored the
 * intent, so they cannot say whether the operation changed anything.
 */
public final class OperationFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean changed;

    OperationFailure(String id, boolean changed) {
        super("operation " + id, null, false, false);
        this.changed = changed;
    }

    /** Returns whether something may have changed before a failure, given what the caller's connections say. */
    public static boolean mayHaveChanged(AdminException failure, boolean byCaller) {
        return failure.getCause() instanceof OperationFailure operation ? operation.changed : byCaller;
    }
}
