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
        return switch (outcome) {
            case Committed committed -> {
                if (committed.result().refused()) {
                    throw new CommandFailure(
                            ExitCode.REFUSED, committed.result().value().utf8());
                }
                yield committed;
            }
            case Rejected rejected -> {
                // An application's message may name the class of its exception.
                String why = rejected.reason() == RejectReason.INVALID
                        ? rejected.message()
                        : Failures.plain(rejected.message());
                throw new CommandFailure(
                        Failures.ofReason(rejected.reason()), why + " [" + rejected.reason() + "]; it was not applied");
            }
            case Indeterminate indeterminate ->
                throw new CommandFailure(ExitCode.INDETERMINATE, Failures.plain(indeterminate.message()));
            case AppendOutcome.LeaderDurable _ -> throw new AssertionError("a majority was asked for: " + outcome);
        };
    }
}
