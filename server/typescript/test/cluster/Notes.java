import io.quorate.tables.Outbox;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.List;
import java.util.Optional;

/** The service of the tests, in which each caller has their own notes. notes.d.ts is generated from its document. */
public final class Notes extends TableApplication {
    record Note(String topic, String owner, long number, String text) {}

    record Key(String topic, String owner, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(String topic, String text) implements Call<Note> {}

    record Clear(String topic) implements Call<Void> {}

    record Mine(String topic) implements Call<List<Note>> {}

    record First(String topic) implements Call<Note> {}

    record Find(String topic, long number) implements Call<Optional<Note>> {}

    record Count() implements Call<Integer> {}

    static final Table<Key, Note> NOTES = Table.of("notes", Key.class, Note.class);
    static final Outbox<Note> ADDED = Outbox.of("added", Note.class);
    static final Schema SCHEMA = Schema.builder("notes", Call.class)
            .table(NOTES)
            .outbox(ADDED)
            .command(Add.class, Notes::add)
            .command(Clear.class, Notes::clear)
            .query(Mine.class, (it, state) -> mine(state, it.topic()))
            .query(First.class, (it, state) -> first(state, it.topic()))
            .query(Find.class, (it, state) -> state.get(NOTES, new Key(it.topic(), owner(state), it.number())))
            .queryAll(Count.class, (_, state) -> state.list(NOTES.all()).size(), Integer::sum)
            .build();

    public Notes() {
        super(SCHEMA);
    }

    private static Note add(Add add, Writes state) {
        Note note = state.insert(NOTES, new Note(add.topic(), owner(state), state.revision(), add.text()));
        state.emit(ADDED, note);
        return note;
    }

    private static Void clear(Clear clear, Writes state) {
        first(state, clear.topic());
        for (Note note : mine(state, clear.topic())) {
            state.delete(NOTES, new Key(note.topic(), note.owner(), note.number()));
        }
        return null;
    }

    private static Note first(Reads state, String topic) {
        return state.first(NOTES.where(topic, owner(state))).orElseThrow(() -> new Refusal("no-note", "there is none"));
    }

    private static List<Note> mine(Reads state, String topic) {
        return state.list(NOTES.where(topic, owner(state)));
    }

    private static String owner(Reads state) {
        return state.caller().name().orElseThrow(() -> new Refusal("forbidden", "sign in first"));
    }
}
