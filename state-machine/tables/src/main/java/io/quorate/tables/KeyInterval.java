package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.stream.LongStream;

/** The routing keys from one value up to before another. Each bound is a tuple of one element. */
record KeyInterval(Bytes from, Bytes to) {
    /** It decides which commands are refused, so it is part of every apply function and must not change. */
    private static final long MAX_LISTED_NUMBERS = 1024;

    boolean isOwnedIn(StateView view) {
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
