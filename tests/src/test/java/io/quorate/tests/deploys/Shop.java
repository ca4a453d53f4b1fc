package io.quorate.tests.deploys;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Stores each order under its text, in the way of one of several builds. Its query counts the orders. */
record Shop(Supplier<Build> build) implements Application {
    static final String NAME = "shop";

    /** The builds, which all claim version 1. */
    enum Build {
        FIRST,
        /** Rewords its answers, and writes in another order. */
        HARMLESS,
        /** Refuses wine. */
        STRICT,
        /** Stores another value on each replica. */
        RANDOM
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        Build now = build.get();
        String order = entry.payload().utf8();
        if (order.startsWith("gin") || now == Build.STRICT && order.startsWith("wine")) {
            return ApplyResult.refusal(now == Build.HARMLESS ? "we do not sell that" : "no");
        }
        Bytes row = Bytes.utf8("order/" + order);
        Bytes value = Bytes.utf8(now == Build.RANDOM ? UUID.randomUUID().toString() : "placed");
        if (now == Build.HARMLESS) {
            state.put(Bytes.utf8("last"), entry.payload());
            state.put(row, Bytes.EMPTY);
            state.put(row, value);
            return ApplyResult.of(Bytes.utf8("thank you"));
        }
        state.put(row, value);
        state.put(Bytes.utf8("last"), entry.payload());
        return ApplyResult.OK;
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        int[] count = {0};
        view.scan(Bytes.utf8("order/"), Optional.empty(), (key, value) -> ++count[0] > 0);
        return Bytes.utf8(String.valueOf(count[0]));
    }
}
