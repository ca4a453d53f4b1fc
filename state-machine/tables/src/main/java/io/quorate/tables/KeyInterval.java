package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.stream.LongStream;

/** The routing keys from one value up to before another. Each bound is a tuple of one element, or is left open. */
record KeyInterval(Optional<Bytes> from, Optional<Bytes> to) {
    /** It decides which commands are refused, so it is part of every apply function and must not change. */
    private static final long MAX_LISTED_NUMBERS = 1024;

    boolean isOpen() {
        return from.isEmpty() || to.isEmpty();
    }

    boolean isOwnedIn(StateView view) {
        if (!isOpen()) {
            return owns(view, from.get(), to.get());
        } else if (from.or(() -> to).filter(RoutingKeys::isNumber).isPresent()) {
            return view.ownsAll(Bytes.EMPTY, Optional.empty());
        }
        return view.ownsAll(
                from.map(bound -> RoutingKeys.of(bound, 0)).orElse(Bytes.EMPTY),
                to.map(bound -> RoutingKeys.of(bound, 0)));
    }

    private static boolean owns(StateView view, Bytes from, Bytes to) {
        if (from.compareTo(to) >= 0 || view.ownsAll(Bytes.EMPTY, Optional.empty())) {
            return true;
        }
        Bytes first = RoutingKeys.of(from, 0);
        Bytes end = RoutingKeys.of(to, 0);
        if (!RoutingKeys.isNumber(from)) {
            return view.ownsAll(first, Optional.of(end));
        }
        long low = new TupleReader(from).integer();
        long high = new TupleReader(to).integer();
        if (Long.compareUnsigned(high - low, MAX_LISTED_NUMBERS) <= 0) {
            return LongStream.range(low, high).allMatch(number -> view.owns(Bytes.utf8(Long.toString(number))));
        }
        // Positive numbers sort as their texts do only while they have equally many digits.
        return low >= 0 && first.length() == end.length() && view.ownsAll(first, Optional.of(end));
    }
}
