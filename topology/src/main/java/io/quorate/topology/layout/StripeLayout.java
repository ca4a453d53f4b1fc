package io.quorate.topology.layout;

import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Which seat holds which chunk of each stripe: a pure function of the stripe's number. There are as many seats as a stripe has chunks, and
 * each holds one of them. Which node has a seat, and since which epoch, is recorded with each object.
 *
 * <p>Parity is rotated left-symmetrically: from stripe to stripe it moves left by as many seats as there are parity chunks, and data begins
 * right behind it, and so runs round all seats without a gap. Counted from stripe 0, the seats' parity chunks never differ by more than one;
 * over any run of as many stripes as there are seats, not at all. Mirrors and plain stripes are not rotated.
 *
 * <pre>
 *   raid5:3+1   0  1  2  3       raid6:3+2   0  1  2  3  4       raid10:2x2   0  1  2  3
 *   stripe 0    0  1  2  P       stripe 0    0  1  2  P  Q       stripe 0     0  0  1  1
 *   stripe 1    1  2  P  0       stripe 1    2  P  Q  0  1       stripe 1     0  0  1  1
 *   stripe 2    2  P  0  1       stripe 2    Q  0  1  2  P       stripe 2     0  0  1  1
 * </pre>
 *
 * <p>Objects that all begin at stripe 0 crowd their parity on the same seats: let each begin at another.
 *
 * @param redundancy of each stripe
 */
public record StripeLayout(Redundancy redundancy) {
    public StripeLayout {
        Objects.requireNonNull(redundancy, "redundancy");
    }

    /**
     * The seats that hold a stripe, by chunk (see {@link Redundancy}): data first, then parity. It never changes, since it is on disks.
     *
     * @param stripe from 0
     */
    public List<Integer> seats(long stripe) {
        if (stripe < 0) {
            throw new IllegalArgumentException("stripe < 0: " + stripe);
        }
        int width = redundancy.width();
        int first = firstParity(stripe) + redundancy.parity();
        return IntStream.range(0, width)
                .mapToObj(chunk -> (first + chunk) % width)
                .toList();
    }

    private int firstParity(long stripe) {
        int width = redundancy.width();
        int parity = redundancy.parity();
        if (parity == 0) {
            return 0;
        }
        // Where m and the width share a factor, steps of m are back before they were at all seats: then shift by one.
        int factor = BigInteger.valueOf(width).gcd(BigInteger.valueOf(parity)).intValueExact();
        int turn = width / factor;
        long steps = (stripe % turn + 1) * parity + stripe / turn % factor;
        return Math.floorMod(-steps, width);
    }
}
