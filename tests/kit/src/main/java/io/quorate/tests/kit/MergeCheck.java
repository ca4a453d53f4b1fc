package io.quorate.tests.kit;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeFunction;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Checks that a {@link MergeFunction} is deterministic, idempotent, commutative and associative on generated values, and on values that
 * it merged from them. Results are compared byte for byte, so the function must encode equal values equally. Immutable.
 *
 * <pre>{@code
 * MergeCheck.of(new CartUnion(), random -> cart(random)).check();
 * }</pre>
 */
@Stable
public final class MergeCheck {
    private static final int SHOWN_BYTES = 200;

    private final MergeFunction function;
    private final Function<RandomGenerator, Bytes> values;
    private final Bytes key;
    private final long seed;
    private final int trials;

    private MergeCheck(
            MergeFunction function, Function<RandomGenerator, Bytes> values, Bytes key, long seed, int trials) {
        this.function = Objects.requireNonNull(function, "function");
        this.values = Objects.requireNonNull(values, "values");
        this.key = Objects.requireNonNull(key, "key");
        this.seed = seed;
        this.trials = trials;
        if (trials < 1) {
            throw new IllegalArgumentException("trials < 1: " + trials);
        }
    }

    /**
     * Returns a check of 1,000 trials with a random seed.
     *
     * @param values makes a value as clients write them, from nothing but the generator; values that often tie or overlap find the most
     */
    public static MergeCheck of(MergeFunction function, Function<RandomGenerator, Bytes> values) {
        return new MergeCheck(function, values, Bytes.utf8("key"), new SplittableRandom().nextLong(), 1000);
    }

    /** Returns the same check for another key, for a function that looks at the key. */
    public MergeCheck key(Bytes other) {
        return new MergeCheck(function, values, other, seed, trials);
    }

    /** Returns the same check with a fixed seed. */
    public MergeCheck seed(long other) {
        return new MergeCheck(function, values, key, other, trials);
    }

    /** Returns the same check with another number of trials, from 1. Each trial takes three values. */
    public MergeCheck trials(int count) {
        return new MergeCheck(function, values, key, seed, count);
    }

    /** @throws CheckFailedError with the law that is broken, the values that break it, and the seed */
    public void check() {
        RandomGenerator random = new SplittableRandom(seed);
        for (int trial = 1; trial <= trials; trial++) {
            try {
                checkLaws(value(random), value(random), value(random));
            } catch (BrokenRule e) {
                throw e.replayedBy(".seed(" + seed + "L).trials(" + trial + ")");
            }
        }
    }

    private Bytes value(RandomGenerator random) {
        Bytes value = Objects.requireNonNull(values.apply(random), "the generator returned null");
        return random.nextInt(4) == 0 ? merge(value, values.apply(random)) : value;
    }

    private void checkLaws(Bytes a, Bytes b, Bytes c) {
        Bytes ab = merge(a, b);
        expect(Finding.NOT_DETERMINISTIC, "merge(a, b)", ab, "a second call", merge(a, b), List.of(a, b));
        expect(Finding.MERGE_NOT_IDEMPOTENT, "merge(a, a)", merge(a, a), "a", a, List.of(a));
        expect(Finding.MERGE_NOT_COMMUTATIVE, "merge(a, b)", ab, "merge(b, a)", merge(b, a), List.of(a, b));
        expect(
                Finding.MERGE_NOT_ASSOCIATIVE,
                "merge(merge(a, b), c)",
                merge(ab, c),
                "merge(a, merge(b, c))",
                merge(a, merge(b, c)),
                List.of(a, b, c));
    }

    private static void expect(Finding law, String one, Bytes left, String other, Bytes right, List<Bytes> inputs) {
        if (!left.equals(right)) {
            StringBuilder message =
                    new StringBuilder(one + " is " + show(left) + ", but " + other + " is " + show(right));
            for (int i = 0; i < inputs.size(); i++) {
                message.append(i == 0 ? "; " : ", ")
                        .append((char) ('a' + i))
                        .append(" = ")
                        .append(show(inputs.get(i)));
            }
            throw new BrokenRule(law, message.toString());
        }
    }

    private Bytes merge(Bytes left, Bytes right) {
        try {
            return Objects.requireNonNull(function.merge(key, left, right), "it returned null");
        } catch (RuntimeException e) {
            throw new BrokenRule(
                    Finding.MERGE_FAILED, "merging " + show(left) + " and " + show(right) + " failed: " + e, e);
        }
    }

    private static String show(Bytes value) {
        Bytes start = value.slice(0, Math.min(value.length(), SHOWN_BYTES));
        String more = start.length() < value.length() ? "... (" + value.length() + " bytes)" : "";
        boolean text = start.utf8().chars().allMatch(letter -> letter >= ' ' && letter <= '~');
        return (text ? '"' + start.utf8() + '"' : "0x" + HexFormat.of().formatHex(start.toArray())) + more;
    }
}
