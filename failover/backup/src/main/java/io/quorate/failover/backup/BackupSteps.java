package io.quorate.failover.backup;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Gives the failures of a backup or a restore the names by which a runner decides whether to try again. */
final class BackupSteps {
    /** One change of the place or of the cluster. */
    interface Step {
        void run() throws IOException;
    }

    private BackupSteps() {}

    /** @param wording says what a failure to read or write means for the operation */
    static NextStep<OperationStatus.Result> act(Step step, Function<IOException, String> wording) {
        return new NextStep.Act<>("", () -> run(step, wording));
    }

    static void run(Step step, Function<IOException, String> wording) {
        try {
            step.run();
        } catch (IOException e) {
            throw new AdminException(errorOf(e), wording.apply(e), e);
        } catch (BackupException e) {
            AdminError error = e.reason() == BackupException.Reason.FAILED ? AdminError.FAILED : AdminError.REFUSED;
            throw new AdminException(isInterrupt(e) ? AdminError.INTERRUPTED : error, e.getMessage(), e);
        }
    }

    private static AdminError errorOf(IOException failure) {
        return isInterrupt(failure)
                ? AdminError.INTERRUPTED
                : clusterCause(failure)
                        .filter(Attempts::mayPass)
                        .map(AdminException::kind)
                        .orElse(AdminError.FAILED);
    }

    /** Returns whether the thread was interrupted, which a store may report as any failure to read or write. */
    static boolean isInterrupt(Exception failure) {
        return Thread.currentThread().isInterrupted()
                || causes(failure)
                        .anyMatch(cause ->
                                cause instanceof InterruptedException || cause instanceof ClosedByInterruptException);
    }

    /** Returns the failed call to a node that has caused a failure. */
    static Optional<AdminException> clusterCause(IOException failure) {
        return causes(failure)
                .filter(AdminException.class::isInstance)
                .map(AdminException.class::cast)
                .findFirst();
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    /** @param outcome what has happened to the backup, such as "written" */
    static OperationStatus.Result resultOf(BackupResult result, String outcome) {
        return OperationStatus.Result.of(
                "backup " + result.backup().number() + " is " + outcome + (result.partial() ? ", but incomplete" : ""),
                result.warnings(),
                result);
    }
}
