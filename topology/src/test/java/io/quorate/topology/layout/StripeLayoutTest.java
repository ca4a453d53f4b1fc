package io.quorate.topology.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class StripeLayoutTest {
    /** The table that Linux' md calls left-symmetric, its default. */
    @Test
    void raid5IsLeftSymmetric() {
        assertThat(drawn("raid5:4+1", 6)).isEqualTo("""
                        0 1 2 3 P
                        1 2 3 P 0
                        2 3 P 0 1
                        3 P 0 1 2
                        P 0 1 2 3
                        0 1 2 3 P
                        """);
    }

    /** Data runs round all members as in RAID5. P and Q move on by two, so that each member has one before any has two. */
    @Test
    void raid6IsLeftSymmetricWithParityMovingByTwo() {
        assertThat(drawn("raid6:3+2", 6)).isEqualTo("""
                        0 1 2 P Q
                        2 P Q 0 1
                        Q 0 1 2 P
                        1 2 P Q 0
                        P Q 0 1 2
                        0 1 2 P Q
                        """);
        assertThat(drawn("raid6:4+2", 7)).isEqualTo("""
                        0 1 2 3 P Q
                        2 3 P Q 0 1
                        P Q 0 1 2 3
                        1 2 3 P Q 0
                        3 P Q 0 1 2
                        Q 0 1 2 3 P
                        0 1 2 3 P Q
                        """);
    }

    @Test
    void mirrorsAndPlainStripesAreNotRotated() {
        assertThat(drawn("raid0:3", 2)).isEqualTo("0 1 2\n0 1 2\n");
        assertThat(drawn("raid1:2", 2)).isEqualTo("0 0\n0 0\n");
        assertThat(drawn("raid10:2x2", 2)).isEqualTo("0 0 1 1\n0 0 1 1\n");
    }

    /** Each seat's chunks of the first stripes, one line a stripe. */
    private static String drawn(String written, int stripes) {
        Redundancy redundancy = Redundancy.parse(written);
        StringBuilder table = new StringBuilder();
        for (int stripe = 0; stripe < stripes; stripe++) {
            List<Integer> seats = new StripeLayout(redundancy).seats(stripe);
            table.append(IntStream.range(0, redundancy.width())
                            .mapToObj(seat -> sign(redundancy, seats.indexOf(seat)))
                            .collect(Collectors.joining(" ")))
                    .append('\n');
        }
        return table.toString();
    }

    private static String sign(Redundancy redundancy, int chunk) {
        int content = redundancy.content(chunk);
        return content < redundancy.data() ? "" + content : "" + "PQ".charAt(content - redundancy.data());
    }

    /** For every redundancy of up to 14 chunks, at every number of stripes for two rounds. */
    @Test
    void eachSeatHasOneChunkOfAStripeAndItsShareOfParity() {
        for (Redundancy redundancy : Layouts.upTo(14)) {
            for (int stripes = 1; stripes <= 2 * redundancy.width(); stripes++) {
                IntSummaryStatistics parities =
                        IntStream.of(parities(redundancy, 0, stripes)).summaryStatistics();
                assertThat(parities.getMax() - parities.getMin())
                        .as("%s, %d stripes", redundancy, stripes)
                        .isLessThanOrEqualTo(1);
            }
        }
    }

    @Property
    void wideStripesOfAnyNumberAreEvenFromAnyStripeOn(
            @ForAll @IntRange(min = 2, max = 20) int data,
            @ForAll @IntRange(min = 1, max = 6) int parity,
            @ForAll @LongRange(max = Long.MAX_VALUE - 100) long begin) {
        Redundancy redundancy = new Redundancy(Redundancy.Level.RS, data, 1, parity);
        assertThat(parities(redundancy, begin, redundancy.width())).containsOnly(parity);
    }

    /** How many parity chunks each seat has in some stripes, of which it has one chunk each. */
    private static int[] parities(Redundancy redundancy, long begin, int stripes) {
        int width = redundancy.width();
        int[] counts = new int[width];
        for (long stripe = begin; stripe < begin + stripes; stripe++) {
            List<Integer> seats = new StripeLayout(redundancy).seats(stripe);
            assertThat(seats.stream().sorted().toList())
                    .isEqualTo(IntStream.range(0, width).boxed().toList());
            seats.subList(width - redundancy.parity(), width).forEach(seat -> counts[seat]++);
        }
        return counts;
    }

    @Test
    void refusesAStripeBelowZero() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new StripeLayout(Redundancy.parse("raid1:2")).seats(-1))
                .withMessage("stripe < 0: -1");
    }
}
