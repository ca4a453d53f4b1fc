package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AppendTallyTest {
    private final AppendTally tally = new AppendTally(0);

    private static AppendOutcome committed(long lsn) {
        return new AppendOutcome.Committed(new Lsn(lsn), ApplyResult.of(Bytes.EMPTY));
    }

    @Test
    void appendedEntriesAreCountedInWords() {
        assertThat(tally.text()).isEqualTo("no entry was appended");
        tally.settle(committed(4));
        assertThat(tally.text()).isEqualTo("1 entry was appended, at lsn 4");
        tally.settle(committed(6));
        assertThat(tally.text()).isEqualTo("2 entries were appended, the last at lsn 6");
        assertThat(tally.result()).isEmpty();
    }

    @Test
    void aStandbyIsMissingUntilItHasTheLastEntry() {
        tally.settle(new AppendOutcome.Committed(new Lsn(4), ApplyResult.of(Bytes.EMPTY), Set.of("standby far")));
        assertThat(tally.missing()).containsExactly("standby far");
        assertThat(tally.text()).isEqualTo("1 entry was appended, at lsn 4, but not yet on [standby far]");

        tally.settle(committed(5));
        assertThat(tally.missing()).isEmpty();
    }

    @Test
    void nothingAppendedIsARefusalAndSomethingAFailure() {
        AppendOutcome tooLarge = new AppendOutcome.Rejected(RejectReason.TOO_LARGE, "too large");
        tally.settle(tooLarge);
        assertThat(tally.result().orElseThrow().code()).isEqualTo(ExitCode.REFUSED);
        AppendTally resumed = new AppendTally(10);
        resumed.settle(committed(2));
        resumed.settle(tooLarge);
        CommandFailure failure = resumed.result().orElseThrow();
        assertThat(failure.code()).isEqualTo(ExitCode.FAILED);
        assertThat(failure)
                .hasMessageStartingWith("entry 12 of the input: too large")
                .hasMessageEndingWith("at lsn 2");
        assertThat(resumed.resume(new ShardId("s")))
                .isEqualTo("nothing from entry 12 on was appended: resume with --skip 11");
    }

    @Test
    void entriesThatMayBeInTheLogAreNotPassedOverInSilence() {
        tally.settle(committed(2));
        tally.settle(new AppendOutcome.Indeterminate("silence"));
        tally.settle(committed(4));
        tally.settle(new AppendOutcome.Rejected(RejectReason.INVALID, "not sent"));
        assertThat(tally.done()).isEqualTo(1);
        assertThat(tally.resume(new ShardId("s")))
                .startsWith("up to 2 more may have been appended")
                .contains("'quorate log tail s --from 3'");
    }

    @Test
    void oneOfWhichNothingIsKnownMakesTheWholeUndecided() {
        tally.settle(committed(2));
        tally.settle(new AppendOutcome.Rejected(RejectReason.DEADLINE, "late"));
        tally.settle(new AppendOutcome.Indeterminate("silence"));
        assertThat(tally.result().orElseThrow().code()).isEqualTo(ExitCode.INDETERMINATE);
    }
}
