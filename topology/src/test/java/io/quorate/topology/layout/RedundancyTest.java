package io.quorate.topology.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedundancyTest {
    @ParameterizedTest
    @CsvSource({
        // text, nodes, failures survived, storage factor, chunks to acknowledge
        "raid0:4, 4, 0, 1.0, 4",
        "raid1:2, 2, 1, 2.0, 2",
        "raid1:3, 3, 2, 3.0, 2",
        "raid10:3x2, 6, 1, 2.0, 6",
        "raid10:2x3, 6, 2, 3.0, 5",
        "raid5:4+1, 5, 1, 1.25, 5",
        "raid6:4+2, 6, 2, 1.5, 5",
        "rs:10+4, 14, 4, 1.4, 11",
        "rs:60+4, 64, 4, 1.0666666666666667, 61",
    })
    void hasTheNumbersThatStoragePeopleExpect(String text, int nodes, int failures, double factor, int acknowledge) {
        Redundancy redundancy = Redundancy.parse(text);
        assertThat(redundancy).hasToString(text);
        assertThat(redundancy.width()).isEqualTo(nodes);
        assertThat(redundancy.failuresSurvived()).isEqualTo(failures);
        assertThat(redundancy.storageFactor()).isEqualTo(factor);
        assertThat(redundancy.chunksToAcknowledge()).isEqualTo(acknowledge);
    }

    @Test
    void everyRedundancyIsReadBackAsWritten() {
        List<Redundancy> all = Layouts.upTo(40);
        assertThat(all)
                .hasSizeGreaterThan(500)
                .allSatisfy(redundancy ->
                        assertThat(Redundancy.parse(redundancy.toString())).isEqualTo(redundancy));
    }

    /** Over all sets of chunks: what may be lost, and how many chunks are enough to acknowledge, are exact. */
    @Test
    void survivesTheFailuresThatItSaysAndOneMoreAfterAnAcknowledgement() {
        for (Redundancy redundancy : Layouts.upTo(9)) {
            int width = redundancy.width();
            assertThat(alwaysRecoverable(redundancy, width - redundancy.failuresSurvived()))
                    .as("%s", redundancy)
                    .isTrue();
            assertThat(alwaysRecoverable(redundancy, width - redundancy.failuresSurvived() - 1))
                    .as("%s", redundancy)
                    .isFalse();
            boolean survivesOneMore = alwaysRecoverable(redundancy, redundancy.chunksToAcknowledge() - 1);
            assertThat(survivesOneMore).as("%s", redundancy).isEqualTo(redundancy.level() != Redundancy.Level.RAID0);
            assertThat(alwaysRecoverable(redundancy, redundancy.chunksToAcknowledge() - 2))
                    .as("%s", redundancy)
                    .isFalse();
        }
    }

    private static boolean alwaysRecoverable(Redundancy redundancy, int chunks) {
        return IntStream.range(0, 1 << redundancy.width())
                .filter(bits -> Integer.bitCount(bits) == chunks)
                .mapToObj(bits -> IntStream.range(0, redundancy.width())
                        .filter(chunk -> (bits >> chunk & 1) == 1)
                        .boxed()
                        .collect(Collectors.toSet()))
                .allMatch(redundancy::isRecoverable);
    }

    @Test
    void copiesOfADataChunkLieBesideOneAnother() {
        assertThat(contents("raid10:3x2")).containsExactly(0, 0, 1, 1, 2, 2);
        assertThat(contents("raid1:3")).containsExactly(0, 0, 0);
        assertThat(contents("raid6:3+2")).containsExactly(0, 1, 2, 3, 4);
        assertThat(Redundancy.parse("raid10:3x2").isRecoverable(Set.of(0, 3, 4)))
                .isTrue();
        assertThat(Redundancy.parse("raid10:3x2").isRecoverable(Set.of(0, 1, 2, 3)))
                .isFalse();
    }

    private static List<Integer> contents(String text) {
        Redundancy redundancy = Redundancy.parse(text);
        return IntStream.range(0, redundancy.width())
                .map(redundancy::content)
                .boxed()
                .toList();
    }

    @Test
    void refusesChunksOutsideOfAStripe() {
        Redundancy redundancy = Redundancy.parse("raid6:4+2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> redundancy.content(6))
                .withMessage("no chunk 6 in a stripe of raid6:4+2");
        assertThatIllegalArgumentException().isThrownBy(() -> redundancy.isRecoverable(new HashSet<>(List.of(-1))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "raid6",
                "raid6:",
                "raid6:4",
                "raid6:4x2",
                "raid1:1+1",
                "raid4:3+1",
                "RAID6:4+2",
                "raid6:04+2",
                "raid6:4+2 ",
                "raid6:-4+2",
                "rs:1000+4",
                "raid10:4",
                "rs+:4"
            })
    void refusesWhatIsNoRedundancyWithTheFormsThereAre(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Redundancy.parse(text))
                .withMessage(
                        "redundancy '" + text
                                + "' is none of raid0:4, raid1:3, raid10:3x2, raid5:4+1, raid6:4+2, rs:10+4 with other numbers");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"raid0:1", "raid1:1", "raid10:1x2", "raid10:2x1", "raid5:4+2", "raid5:1+1", "raid6:4+1", "rs:1+2"
            })
    void refusesNumbersThatTheLevelDoesNotHave(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Redundancy.parse(text))
                .withMessageContaining("is written " + text.substring(0, text.indexOf(':') + 1));
    }

    @Test
    void refusesStripesForWhichThereIsNoCode() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Redundancy.parse("rs:61+4"))
                .withMessage("a stripe has at most 64 chunks, not 65");
    }
}
