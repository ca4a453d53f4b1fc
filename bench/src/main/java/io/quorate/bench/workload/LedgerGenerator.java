package io.quorate.bench.workload;

import io.quorate.cli.ledger.LedgerApplication;
import io.quorate.cli.ledger.LedgerRules;
import io.quorate.cli.node.SizeText;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.wal.log.Bytes;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Transfers between accounts. Its parameters are {@code size}, of all rows together, {@code distribution} and {@code hints}. */
public final class LedgerGenerator implements WorkloadGenerator {
    private static final long DEFAULT_BYTES = 64L << 20;
    private static final long MIN_BYTES = 2L * LedgerRules.ROW_BYTES;
    private static final long MAX_BYTES = 1L << 44;
    private static final int MAX_AMOUNT = 100;

    private long accounts = DEFAULT_BYTES / LedgerRules.ROW_BYTES;
    private boolean hints = true;
    private KeyDistribution distribution = KeyDistribution.UNIFORM;
    private ToLongFunction<RandomGenerator> keys = distribution.over(accounts);

    @Override
    public String application() {
        return LedgerApplication.NAME;
    }

    @Override
    public void configure(Map<String, String> parameters) {
        parameters.forEach((key, value) -> {
            switch (key) {
                case "size" -> accounts = SizeText.within(MIN_BYTES, MAX_BYTES).apply(value) / LedgerRules.ROW_BYTES;
                case "distribution" -> distribution = parseDistribution(value);
                case "hints" -> hints = parseHints(value);
                default ->
                    throw new IllegalArgumentException(
                            "the ledger has no parameter '" + key + "', only size, distribution and hints");
            }
        });
        keys = distribution.over(accounts);
    }

    private static KeyDistribution parseDistribution(String value) {
        return Stream.of(KeyDistribution.values())
                .filter(known -> known.name().equalsIgnoreCase(value))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("distribution must be uniform or zipfian, not '" + value + "'"));
    }

    private static boolean parseHints(String value) {
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("hints must be true or false, not '" + value + "'");
        }
        return Boolean.parseBoolean(value);
    }

    @Override
    public Stream<Bytes> fill() {
        return LongStream.iterate(0, first -> first < accounts, first -> first + LedgerRules.MAX_RANGE)
                .mapToObj(first -> Bytes.wrap(LedgerRules.open(first, rangeLength(first))));
    }

    @Override
    public Bytes command(RandomGenerator random) {
        long from = keys.applyAsLong(random);
        long to = keys.applyAsLong(random);
        while (to == from) {
            to = keys.applyAsLong(random);
        }
        return Bytes.wrap(LedgerRules.transfer(from, to, 1 + random.nextInt(MAX_AMOUNT), hints));
    }

    @Override
    public Bytes query(RandomGenerator random) {
        return Bytes.wrap(LedgerRules.read(keys.applyAsLong(random)));
    }

    @Override
    public Optional<String> check(UnaryOperator<Bytes> shard) {
        long found = 0;
        long sum = 0;
        for (long first = 0; first < accounts; first += LedgerRules.MAX_RANGE) {
            Bytes total = shard.apply(Bytes.wrap(LedgerRules.sum(first, rangeLength(first))));
            found += total.longAt(0);
            sum += total.longAt(Long.BYTES);
        }
        long expected = accounts * LedgerRules.OPENING_BALANCE;
        if (found != accounts || sum != expected) {
            throw new IllegalStateException(
                    "the ledger has " + describe(found, sum) + ", but should have " + describe(accounts, expected));
        }
        return Optional.of(describe(found, sum));
    }

    private long rangeLength(long first) {
        return Math.min(LedgerRules.MAX_RANGE, accounts - first);
    }

    private static String describe(long count, long sum) {
        return String.format(Locale.ROOT, "%,d accounts with a sum of %,d", count, sum);
    }
}
