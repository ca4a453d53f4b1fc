package com.example.inventory;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;

/**
 * Counts stock, and never sells more than there is. A command is a {@link Movement}; a query is the name of an item. Both are answered
 * with the item's stock.
 *
 * <p>The class has no fields: all state is in the transaction, which Quorate stores, checkpoints and copies to new replicas.
 */
public final class Inventory implements Application {
    static final String NAME = "inventory";
    static final long MAX_STOCK = 1_000_000_000;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        // A bad command is already in the log. An exception would halt every replica, so refuse it instead.
        return Movement.decode(entry.payload())
                .map(movement -> book(movement, state))
                .orElseGet(() -> ApplyResult.refusal("expected " + Movement.SYNTAX));
    }

    @Override
    public Bytes query(Bytes item, StateView state) {
        return encode(stock(item.utf8(), state));
    }

    private static ApplyResult book(Movement movement, StateTransaction state) {
        long before = stock(movement.item(), state);
        Optional<Bytes> booked = state.get(movementKey(movement.id()));
        if (booked.isPresent()) {
            // The id makes it safe to repeat a command whose outcome the caller never learned.
            return booked.get().equals(movement.encode())
                    ? ApplyResult.of(encode(before))
                    : ApplyResult.refusal("the id is taken by '" + booked.get().utf8() + "'");
        }
        long after = before + movement.change();
        if (after < 0) {
            return ApplyResult.refusal("only " + before + " in stock");
        }
        if (after > MAX_STOCK) {
            return ApplyResult.refusal("the stock would exceed " + MAX_STOCK);
        }
        state.put(stockKey(movement.item()), encode(after));
        state.put(movementKey(movement.id()), movement.encode());
        return ApplyResult.of(encode(after));
    }

    private static long stock(String item, StateView state) {
        return state.get(stockKey(item))
                .map(count -> Long.parseLong(count.utf8()))
                .orElse(0L);
    }

    private static Bytes stockKey(String item) {
        return Bytes.utf8("stock/" + item);
    }

    private static Bytes movementKey(String id) {
        return Bytes.utf8("movement/" + id);
    }

    private static Bytes encode(long count) {
        return Bytes.utf8(Long.toString(count));
    }
}
