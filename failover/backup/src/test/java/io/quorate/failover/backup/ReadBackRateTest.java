package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.BackgroundRead;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadBackRateTest {
    private static final KeptBackup READ = backup(Optional.of(Instant.EPOCH), Optional.empty());

    private static KeptBackup backup(Optional<Instant> verified, Optional<String> damage) {
        return new KeptBackup(1, Instant.EPOCH, 100, true, verified, damage, false, List.of());
    }

    @Test
    void aBackupThatMayBeUnreadKeepsTheFullRate() {
        KeptBackup unread = backup(Optional.empty(), Optional.empty());

        assertThat(ReadBack.rateFor(List.of(READ, unread))).isEqualTo(BackgroundRead.NEW_BACKUP);
        assertThat(ReadBack.rateFor(List.of())).isEqualTo(BackgroundRead.NEW_BACKUP);
    }

    @Test
    void intactAndDamagedBackupsAreReadAgainAtTheRateThatGivesWay() {
        KeptBackup damaged = backup(Optional.empty(), Optional.of("an object is missing"));

        assertThat(ReadBack.rateFor(List.of(READ, damaged))).isEqualTo(BackgroundRead.OLD_BACKUP);
    }
}
