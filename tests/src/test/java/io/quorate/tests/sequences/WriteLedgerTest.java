package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteLedgerTest {
    private static final Site SITE = new Site("a", 0, "", Path.of("unused"));

    private final WriteLedger ledger = new WriteLedger();

    /** Returns the keys of so many writes, which are under way at the same time. */
    private List<String> write(String shard, int count) {
        List<WriteLedger.Write> writes =
                Stream.generate(() -> ledger.send(shard, SITE)).limit(count).toList();
        writes.forEach(ledger::acknowledge);
        return writes.stream().map(WriteLedger.Write::key).toList();
    }

    @Test
    void aDamagedByteReachesOnlyItsNeighboursAndTheWritesThatMayShareTheirRecords() {
        List<List<String>> records =
                Stream.of(1, 3, 1, 1).map(count -> write("s", count)).toList();
        String log = records.stream().flatMap(List::stream).collect(Collectors.joining(" "));

        assertThat(ledger.keysNear(log, log.indexOf(records.get(2).get(0)) - 1))
                .containsExactlyInAnyOrderElementsOf(
                        records.subList(1, 3).stream().flatMap(List::stream).toList());
    }

    @Test
    void eachHalfIsSentOnlyItsOwnKeys() {
        assertThat(write("sa", 12)).allMatch(key -> key.compareTo(WriteLedger.BOUNDARY) < 0);
        assertThat(write("sb", 12)).allMatch(key -> key.compareTo(WriteLedger.BOUNDARY) >= 0);
    }
}
