package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.Set;

/** What became of the entries of one input, told in their order. */
final class AppendTally {
    /** Entries at the start of the input that were not sent. */
    private final long skipped;

    private long entries;
    private long appended;
    private Lsn last = Lsn.ZERO;
    private Set<String> missing = Set.of();
    private long firstFailed;
    private CommandFailure failure;
    /** The last entry, from the first failed one on, that is or may be in the log; 0 if there is none. */
    private long lastUndecided;

    AppendTally(long skipped) {
        this.skipped = skipped;
        this.entries = skipped;
    }

    void settle(AppendOutcome outcome) {
        entries++;
        try {
            Committed committed = Outcomes.committed(outcome);
            if (failed()) {
                lastUndecided = entries;
            } else {
                last = committed.lsn();
                missing = committed.missing();
                appended++;
            }
        } catch (CommandFailure e) {
            if (e.code() == ExitCode.INDETERMINATE) {
                lastUndecided = entries;
            }
            if (failure == null) {
                failure = e;
                firstFailed = entries;
            }
        }
    }

    /** Entries before the first failure, which are all in the log. */
    long appended() {
        return appended;
    }

    /** LSN of the last of them; 0 if there is none. */
    Lsn last() {
        return last;
    }

    /** Returns the synchronous standbys that lack the last of them. A standby that has it also has all earlier ones. */
    Set<String> missing() {
        return missing;
    }

    /** Whether an entry was not appended, or may not have been. */
    boolean failed() {
        return failure != null;
    }

    /** For example {@code 3 entries were appended, the last at lsn 7}. */
    String text() {
        return appended == 0
                ? "no entry was appended"
                : Amount.entries(appended)
                        + (appended == 1 ? " was appended, at lsn " : " were appended, the last at lsn ")
                        + last
                        + (missing.isEmpty() ? "" : ", but not yet on " + missing);
    }

    /** Entries at the start of the input that a further run must skip, at least. */
    long done() {
        return skipped + appended;
    }

    /** How many entries after those may be in the log too. */
    long undecided() {
        return Math.max(0, lastUndecided - done());
    }

    /** Says where to resume after a failure. */
    String resume(ShardId shard) {
        if (undecided() == 0) {
            return "nothing from entry " + (done() + 1) + " on was appended: resume with --skip " + done();
        }
        return "up to " + undecided() + " more may have been appended: look for them with 'quorate log tail " + shard
                + " --from " + last.next() + "', add their number to " + done() + " and resume with that as --skip";
    }

    /** What to end with if not all entries were appended. */
    Optional<CommandFailure> result() {
        if (failure == null) {
            return Optional.empty();
        }
        ExitCode code = undecided() > 0 ? ExitCode.INDETERMINATE : appended == 0 ? failure.code() : ExitCode.FAILED;
        return Optional.of(new CommandFailure(
                code, "entry " + firstFailed + " of the input: " + failure.getMessage() + "; " + text(), failure));
    }
}
