package io.quorate.wal.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyMessagesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            WARNING   | warning: a timer cannot fire: too large
            WARNING   | the checkpoint transfer to n2 failed 3 times in a row and is retried: no room
            DISPUTED  | warning: the replicas' states differ and no majority agrees; run 'quorate verify s'
            DISPUTED  | warning: its log has forked from that of n1; start all voters
            DIVERGED  | it differs from the other replicas: its state at LSN 7 is not that of the majority
            DISK_FULL | the disk of /data has 3 MiB left, less than the reserve of 256 MiB (DISK_FULL)
            CLOSED    | shard s is closed on this node: it has not finished opening, or is no longer served here
            FAILED    | the disk of /data does not answer
            FAILED    | cannot apply the entry at index 4, behind lsn 3: warning: no
            """)
    void theMessagesOfEarlierReleasesKeepTheirMeaning(ReplicaProblem.Kind kind, String message) {
        assertThat(LegacyMessages.kindOf(message)).isEqualTo(kind);
    }
}
