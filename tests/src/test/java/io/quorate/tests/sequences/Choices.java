package io.quorate.tests.sequences;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the argument lists of actions. */
final class Choices {
    private Choices() {}

    static Stream<String> each(Stream<?> values) {
        return values.map(Object::toString);
    }

    static Stream<String> when(boolean possible, Stream<?> values) {
        return possible ? each(values) : Stream.empty();
    }

    /** Follows each first value with each of the values that it allows. */
    static <T> Stream<String> pairs(Stream<T> firsts, Function<T, Stream<?>> seconds) {
        return firsts.flatMap(first -> seconds.apply(first).map(second -> first + " " + second));
    }

    /** Returns the subsets of one to {@code maxSize} machines, such as {@code a1,a3}. */
    static Stream<String> subsets(Stream<Machine> machines, int maxSize) {
        List<Machine> all = machines.toList();
        return IntStream.range(1, 1 << all.size())
                .filter(bits -> Integer.bitCount(bits) <= maxSize)
                .mapToObj(bits -> list(all.stream().filter(machine -> (bits >> all.indexOf(machine) & 1) == 1)));
    }

    static String list(Stream<Machine> machines) {
        return each(machines).collect(Collectors.joining(","));
    }
}
