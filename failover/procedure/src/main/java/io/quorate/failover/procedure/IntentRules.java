package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which operations may begin, and which are forgotten. Pure. */
public final class IntentRules {
    static final int MAX_RUNNING = 64;
    static final int MAX_ENDED = 50;

    private IntentRules() {}

    /**
     * Returns the stored operation that a submission repeats or aborts, or nothing if it may begin as a new one.
     *
     * @throws AdminException {@link AdminError#OPERATION_RUNNING}, with the name of the operation that is in its way
     */
    public static <A extends Record> Optional<Intent> match(
            List<Intent> stored, Submission request, ProcedureKind<A> kind) {
        Optional<Intent> same =
                stored.stream().filter(it -> it.id().equals(request.id())).findAny();
        if (same.isPresent()) {
            return same;
        }
        A wanted = AdminJson.read(request.arguments(), kind.arguments());
        List<Intent> running =
                stored.stream().filter(it -> !it.status().hasEnded()).toList();
        for (Intent other : running) {
            if (other.request().kind().equals(request.kind())
                    && other.status().subject().equals(kind.subject(wanted))) {
                A its = AdminJson.read(other.request().arguments(), kind.arguments());
                if (request.abort() || !other.isAborting() && kind.isRepetition(its, wanted)) {
                    return Optional.of(other);
                }
                throw conflict(other, other.isAborting() ? "is being undone" : "runs with other options");
            }
        }
        for (Intent other : running) {
            for (String lock : kind.locks(wanted)) {
                if (other.holds(lock)) {
                    throw conflict(other, "is working on " + lock);
                }
            }
        }
        if (running.size() >= MAX_RUNNING) {
            throw new AdminException(
                    AdminError.OPERATION_RUNNING,
                    running.size() + " operations are running, and the limit is " + MAX_RUNNING
                            + "; see 'quorate operations list'");
        }
        return Optional.empty();
    }

    /** Returns the operations that callers run, and that would keep a submission from being stored as a new one. */
    static <A extends Record> List<Intent> callersInTheWay(
            List<Intent> stored, Submission request, ProcedureKind<A> kind) {
        boolean full = stored.stream().filter(it -> !it.status().hasEnded()).count() >= MAX_RUNNING;
        A wanted = AdminJson.read(request.arguments(), kind.arguments());
        return stored.stream()
                .filter(it -> it.needsCaller() && !it.id().equals(request.id()))
                .filter(it -> full
                        || !Collections.disjoint(it.locks(), kind.locks(wanted))
                        || it.request().kind().equals(request.kind())
                                && it.status().subject().equals(kind.subject(wanted)))
                .toList();
    }

    /** Returns whether a submission repeats or aborts this operation. */
    static boolean continues(Intent other, Submission request, ProcedureKind<?> kind) {
        try {
            return match(List.of(other), request, kind).isPresent();
        } catch (AdminException conflict) {
            return false;
        }
    }

    static AdminException conflict(Intent other, String why) {
        return new AdminException(
                AdminError.OPERATION_RUNNING,
                "the " + other.request().kind() + " of " + other.status().subject() + " (operation " + other.id()
                        + ") " + why + "; wait for its end"
                        + (other.isAborting() ? "" : ", or run 'quorate operations abort " + other.id() + "'"));
    }

    /** Returns the operations that leave the history: those that ended first. */
    static List<Intent> expired(List<Intent> stored) {
        return stored.stream()
                .filter(it -> it.status().hasEnded())
                .sorted(Comparator.comparingLong((Intent it) -> it.status().updatedMillis())
                        .thenComparingLong(Intent::sequence)
                        .reversed())
                .skip(MAX_ENDED)
                .toList();
    }
}
