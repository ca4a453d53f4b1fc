package io.quorate.statemachine.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogExtent;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is written as the terms of its entries, with a dot for each that was purged. */
class RaftLogMergeTest {
    private static RaftLogMerge log(String terms, long committed) {
        int last = terms.length() - 1;
        return new RaftLogMerge(
                new LogExtent(terms.lastIndexOf('.') + 1, last, terms.charAt(last) - '0', committed),
                index -> Optional.of(new ChosenEntry(
                        terms.charAt((int) index) - '0', index, Bytes.utf8("" + terms.charAt((int) index)))));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an uncommitted tail is kept, 1111, 0, 11, 1, 1111",
        "a longer log continues it, 11, 0, 1112, 0, 1112",
        "a later term beats a longer log, 11111, 0, 112, 0, 112",
        "a superseded tail is not appended, 112, 0, 11111, 0, 112",
        "a known commit beats a later term, 133, 0, 12, 1, 12",
        "a purged log continues a committed entry, 11, 1, ..22, 1, 1122",
        "a purged log continues its own term, 12, 0, ..22, 1, 1222",
        "a purged log does not continue a doubtful entry, 11, 0, ..33, 1, 11",
        "a gap ends the log, 11, 1, ...11, 2, 11"
    })
    void twoLogsMergeIntoOneThatALeaderOnceHad(
            String name, String own, long ownCommitted, String other, long otherCommitted, String expected)
            throws IOException {
        StringBuilder merged = new StringBuilder();
        log(own, ownCommitted)
                .merge(
                        0,
                        -1,
                        List.of(log(other, otherCommitted)),
                        (term, index, payload) -> merged.append(payload.utf8()));
        assertThat(merged).hasToString(expected);
    }
}
