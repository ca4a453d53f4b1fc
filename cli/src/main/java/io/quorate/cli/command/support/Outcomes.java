package io.quorate.cli.command.support;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;

/** Outcomes of appends, as exit codes. */
public final class Outcomes {
    private Outcomes() {}

    public static Committed committed(AppendOutcome outcome) {
        if (outcome instanceof Committed committed) {
            if (committed.result().refused()) {
                throw new CommandFailure(
                        ExitCode.REFUSED, committed.result().value().utf8());
            }
            return committed;
        }
        if (outcome instanceof Rejected rejected) {
            // An application's message may name the class of its exception.
            String why =
                    rejected.reason() == RejectReason.INVALID ? rejected.message() : Failures.plain(rejected.message());
            throw new CommandFailure(
                    Failures.ofReason(rejected.reason()), why + " [" + rejected.reason() + "]; it was not applied");
        }
        if (outcome instanceof Indeterminate indeterminate) {
            throw new CommandFailure(ExitCode.INDETERMINATE, Failures.plain(indeterminate.message()));
        }
        throw new AssertionError("unhandled: " + outcome);
    }
}
