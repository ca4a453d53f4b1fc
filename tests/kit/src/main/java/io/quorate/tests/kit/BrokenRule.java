package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A rule was found broken, before it is known how to replay it. Not for users: they see {@link CheckFailedError}. */
final class BrokenRule extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Finding finding;

    /** Null if there is none, because an exception must be serializable. */
    private final HiddenInput input;

    BrokenRule(Finding finding, String message) {
        this(finding, message, null);
    }

    BrokenRule(Finding finding, String message, Throwable cause) {
        this(finding, message, cause, null);
    }

    private BrokenRule(Finding finding, String message, Throwable cause, HiddenInput input) {
        super(message, cause);
        this.finding = finding;
        this.input = input;
    }

    /** Runs a step of a replica, and takes what a guard has found out of the exception in which the replica wraps it. */
    static <T> T applying(DrivenReplica replica, Supplier<T> step) {
        try {
            return step.get();
        } catch (ApplyFailedException failed) {
            throw failed.getCause() instanceof BrokenRule broken
                    ? broken
                    : new BrokenRule(Finding.APPLY_FAILED, failed.getMessage(), failed.getCause());
        } catch (StateStoreException e) { // An own state has thrown in useVersion.
            throw replica.hasOwnState() ? new BrokenRule(Finding.APPLY_FAILED, e.getMessage(), e) : e;
        }
    }

    /** Runs a step that saves or opens a state. Only for an own state is its failure the application's. */
    static <T> T saving(Application application, Supplier<T> step) {
        try {
            return step.get();
        } catch (StateStoreException e) {
            if (e.getCause() instanceof BrokenRule broken && broken.finding == Finding.DECLARATION_MISSING) {
                throw broken;
            }
            throw application instanceof StatefulApplication
                    ? new BrokenRule(Finding.SAVE_DIFFERS, e.getMessage(), e)
                    : e;
        }
    }

    /** Runs a step that ends at its first finding. Returns that finding if it is one to leave out, and throws any other. */
    static Optional<BrokenRule> tolerating(Set<Finding> ignored, Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (BrokenRule broken) {
            if (!ignored.contains(broken.finding)) {
                throw broken;
            }
            return Optional.of(broken);
        }
    }

    Finding finding() {
        return finding;
    }

    /**
     * Adds what the application depends on.
     *
     * @param evidence follows the description of the input
     */
    BrokenRule causedBy(HiddenInput hidden, String evidence) {
        String line = "  cause: " + hidden.description() + evidence + ". " + hidden.advice() + ".";
        return new BrokenRule(finding, getMessage() + System.lineSeparator() + line, getCause(), hidden);
    }

    CheckFailedError replayedBy(String replay) {
        return new CheckFailedError(finding, Optional.ofNullable(input), getMessage(), replay, getCause());
    }
}
