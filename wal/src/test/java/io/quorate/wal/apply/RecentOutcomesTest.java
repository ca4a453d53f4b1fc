package io.quorate.wal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecentOutcomesTest {
    private final RecentOutcomes outcomes = new RecentOutcomes();

    private Optional<Set<Lsn>> between(long from, long to) {
        return outcomes.between(new Lsn(from), new Lsn(to)).map(EntryOutcomes::withoutEffect);
    }

    @Test
    void knowsOnlyWhatWasAppliedSinceTheJumpAndIsStillKept() {
        outcomes.jumpedTo(new Lsn(10));
        outcomes.hadNoEffect(new Lsn(12));
        outcomes.appliedUpTo(new Lsn(13));
        assertThat(between(11, 13)).contains(Set.of(new Lsn(12)));
        assertThat(between(10, 13)).isEmpty();
        assertThat(between(11, 14)).isEmpty();

        LongStream.rangeClosed(1, 256).forEach(block -> outcomes.hadNoEffect(new Lsn(block << 14)));
        outcomes.appliedUpTo(new Lsn(256 << 14));
        assertThat(between(11, 13)).isEmpty();
        assertThat(between(1 << 14, 2 << 14)).contains(Set.of(new Lsn(1 << 14), new Lsn(2 << 14)));
    }
}
