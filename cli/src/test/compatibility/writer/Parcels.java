package fixture;

import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;

/** Sends large, numbered messages, a few of which fill a step of a rewind. A box shows whether each has arrived once and in order. */
public final class Parcels extends TableApplication {
    record Box(String name, int received, int bytes, boolean inOrder) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    /** Sends the parcels with the numbers from {@code first} to {@code last}. */
    record Send(String from, String to, int first, int last, int bytes) implements Call<Boolean> {}

    record Parcel(String to, int number, String content) implements Call<Boolean> {}

    record Look(String name) implements Call<Box> {}

    private static final Table<Name, Box> BOXES = Table.of("boxes", Name.class, Box.class);

    public Parcels() {
        super(Schema.builder("parcels", Call.class)
                .table(BOXES)
                .command(Send.class, Parcels::send)
                .message(Parcel.class, Parcels::receive)
                .query(Look.class, (it, state) -> box(state, it.name()))
                .build());
    }

    private static boolean send(Send send, Writes state) {
        for (int number = send.first(); number <= send.last(); number++) {
            state.send(new Parcel(send.to(), number, "x".repeat(send.bytes())));
        }
        return true;
    }

    private static boolean receive(Parcel parcel, Writes state) {
        Box old = box(state, parcel.to());
        int received = old.received() + 1;
        state.put(BOXES, new Box(old.name(), received, old.bytes() + parcel.content().length(), old.inOrder() && parcel.number() == received));
        return true;
    }

    private static Box box(Reads state, String name) {
        return state.get(BOXES, new Name(name)).orElse(new Box(name, 0, 0, true));
    }
}
