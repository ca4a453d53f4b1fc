package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantityTextTest {
    @Property
    void durationsAreReadAsWritten(@ForAll @LongRange(max = 1_000_000_000_000L) long millis) {
        Duration duration = Duration.ofMillis(millis);
        assertThat(DurationText.parse(DurationText.format(duration))).isEqualTo(duration);
    }

    @Property
    void sizesAreReadAsWritten(@ForAll @LongRange(max = 999_999_999) long number) {
        assertThat(SizeText.parse(SizeText.format(number))).isEqualTo(number);
        assertThat(SizeText.parse(SizeText.format(number << 30))).isEqualTo(number << 30);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "10 s, 10000",
        "10S, 10000",
        "1.5s, 1500",
        "250 millis, 250",
        "2 Minutes, 120000",
        "1h30m, 5400000",
        "30d, 2592000000",
        "1w, 604800000",
        "PT1M0.5S, 60500"
    })
    void durationsAreReadAsPeopleTypeThem(String text, long millis) {
        assertThat(DurationText.parse(text)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "64MB, 64000000",
        "64 mb, 64000000",
        "1kB, 1000",
        "64 MiB, 67108864",
        "64mib, 67108864",
        "64Mi, 67108864",
        "1.5GiB, 1610612736",
        "0.1KiB, 102",
        "1TiB, 1099511627776",
        "512 bytes, 512"
    })
    void sizesAreReadAsPeopleTypeThem(String text, long bytes) {
        assertThat(SizeText.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "-5s",
                "1,5s",
                "5M",
                "1y",
                "P1M",
                "PT-5S",
                "0.5ms",
                "1m30",
                "5s 5s",
                "9999999999999w"
            })
    void otherFormsOfDurationsAreRefused(String text) {
        assertThatThrownBy(() -> DurationText.parse(text)).hasMessageContaining("is not a duration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "MiB", "-5B", "1,5GiB", "5M", "5g", "1.5B", "5Mbit", "9999999999PiB"})
    void otherFormsOfSizesAreRefused(String text) {
        assertThatThrownBy(() -> SizeText.parse(text)).hasMessageContaining("is not a size");
    }
}
