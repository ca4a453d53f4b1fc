package io.quorate.tests.tables;

import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** People send each other letters, which are kept by the revision of their arrival. Some texts make the receiver do more. */
public final class Mail extends TableApplication {
    record Letter(String to, long number, String from, String text) {}

    record Key(String to, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Post(String from, String to, List<String> texts) implements Call<Integer> {}

    /** The second version adds {@code urgent}. */
    record Arrive(String to, String from, String text, boolean urgent) implements Call<Long> {}

    record Remind(String to, String from) implements Call<Integer> {}

    record Letters() implements Call<List<Letter>> {}

    static final Table<Key, Letter> LETTERS = Table.of("letters", Key.class, Letter.class);
    static final Index<Letter> BY_TEXT = LETTERS.index("by-text", "to", "text");
    static final Outbox<Letter> BELLS = Outbox.of("bells", Letter.class);

    static final Schema SCHEMA = builder().build();

    static Schema.Builder builder() {
        return Schema.builder("mail", Call.class)
                .table(LETTERS)
                .outbox(BELLS)
                .command(Post.class, Mail::post)
                .message(Arrive.class, Mail::arrive)
                .timer(Remind.class, (it, state) -> post(new Post(it.to(), it.from(), List.of("reminder")), state))
                .queryAll(
                        Letters.class,
                        (it, state) -> state.list(LETTERS.all()),
                        (some, more) ->
                                Stream.concat(some.stream(), more.stream()).toList())
                .version(2)
                .added(Arrive.class, "urgent")
                .index(BY_TEXT);
    }

    public Mail() {
        super(SCHEMA);
    }

    private static int post(Post post, Writes state) {
        for (String text : post.texts()) {
            if (text.equals("cancel")) {
                throw new Refusal("cancelled");
            }
            state.send(new Arrive(post.to(), post.from(), text, text.equals("urgent")));
        }
        return post.texts().size();
    }

    private static long arrive(Arrive it, Writes state) {
        Letter letter = state.insert(LETTERS, new Letter(it.to(), state.revision(), it.from(), it.text()));
        if (it.text().startsWith("timed")) {
            state.emit(BELLS, letter);
            state.schedule(
                    LETTERS, new Key(it.to(), letter.number()), Duration.ofMinutes(1), new Remind(it.to(), it.from()));
        }
        if (it.text().contains("answer")) {
            state.send(new Arrive(it.from(), it.to(), "thanks", false));
        }
        if (it.text().endsWith("spam")) {
            throw new Refusal("spam", "no spam, please");
        } else if (it.text().equals("bug")) {
            throw new ArithmeticException("a bug");
        }
        return it.text().equals("search") && state.version() > 1 ? state.count(BY_TEXT.where(it.to())) : 0;
    }
}
