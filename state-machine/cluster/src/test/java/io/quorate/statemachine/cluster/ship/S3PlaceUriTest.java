package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.ship.Compression;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3PlaceUriTest {
    private static String slotOf(String place) {
        Duration second = Duration.ofSeconds(1);
        return new ArchiveTarget(place, Compression.NONE, second, second, second).toString();
    }

    @Test
    void theNeedForAMarkerIsStoredOnlyIfItIsSet() {
        String plain = "archive:/mnt/a compress=lz4 flush=1 state=2 keep=0";
        assertThat(ArchiveTarget.parse(plain).marked()).isFalse();
        assertThat(ArchiveTarget.parse(plain).withMarker(true)).hasToString(plain + " marked=1");
        assertThat(ArchiveTarget.parse(plain + " marked=1").marked()).isTrue();
    }

    @Test
    void leadersOfAllReleasesReadAnyPrefixOfANewSlotAsTyped() {
        for (char character = 0; character < 0x3100; character++) {
            String prefix = "/a" + character + "41";
            String slot = slotOf("s3://bucket" + prefix);
            StandbyShippers.check(slot);
            assertThat(ArchiveTarget.parse(slot).place()).isEqualTo("s3://bucket" + prefix);
            assertThat(URI.create(slot.split(" ")[0].substring("archive:".length()))
                            .getPath())
                    .isEqualTo(prefix);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "s3://b/env#2/daily, s3://b/env",
        "s3://b/env?2, s3://b/env",
        "s3://b/a%20b, s3://b/a b",
        "s3://old_backups/a+b/, s3://old_backups/a+b/",
        "s3://b/100%, s3://b/100%",
        "/mnt/a#b%20, /mnt/a#b%20"
    })
    void theArchiveOfAnOlderSlotStaysWhereItIs(String stored, String place) {
        assertThat(ArchiveTarget.parse("archive:" + stored + " flush=1").place())
                .isEqualTo(place);
    }

    @Test
    void anOrdinaryPlaceIsStoredAsBefore() {
        assertThat(slotOf("s3://b/eu=1/a+b")).isEqualTo("archive:s3://b/eu=1/a+b compress=none flush=1 state=1 keep=1");
    }

    @Test
    void aNewSlotWhosePrefixWouldBeCutIsRefused() {
        assertThatThrownBy(() -> StandbyShippers.check("archive:s3://b/env#2"))
                .hasMessageContaining("cut to s3://b/env;");
        StandbyShippers.check("archive:/mnt/env#2");
    }
}
