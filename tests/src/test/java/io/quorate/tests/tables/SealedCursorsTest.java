package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Page;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.tests.kit.ShardDriver;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The handlers return only the numbers of notes, so a page must show nothing of their titles. */
class SealedCursorsTest {
    private static final String SECRET = "secret";
    private static final Optional<String> START = Optional.empty();

    record Note(String owner, String title, int number) {}

    record Key(String owner, String title) {}

    sealed interface Call<R> extends Request<R> {}

    record Put(String owner, int number) implements Call<Void> {}

    record Ask(String owner, Optional<String> after) implements Call<Page<Integer>> {}

    record Sweep(String owner, Optional<String> after) implements Call<Page<Integer>> {}

    record AskAll(Optional<String> after) implements Call<Page<Integer>> {}

    private static final Table<Key, Note> NOTES = Table.of("notes", Key.class, Note.class);

    private static final Schema SCHEMA = Schema.builder("notes", Call.class)
            .table(NOTES)
            .command(Put.class, (it, state) -> {
                state.put(NOTES, new Note(it.owner(), SECRET + it.number(), it.number()));
                return null;
            })
            .command(Sweep.class, (it, state) -> page(state, it.owner(), it.after()))
            .query(Ask.class, (it, state) -> page(state, it.owner(), it.after()))
            .queryAll(
                    AskAll.class,
                    (it, state) -> state.page(NOTES.all(), it.after(), 2).map(Note::number),
                    Page::merge)
            .build();

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA));
    private final TableClient notes = TableClient.of(SCHEMA, shard.route());

    private static Page<Integer> page(Reads state, String owner, Optional<String> after) {
        return state.page(NOTES.where(owner), after, 2).map(Note::number);
    }

    @BeforeEach
    void fill() {
        for (int number = 1; number <= 8; number++) {
            notes.call(new Put(number <= 5 ? "ann" : "zoe", number));
        }
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private List<Integer> rest(Optional<String> start, Function<Optional<String>, Call<Page<Integer>>> request) {
        List<Integer> numbers = new ArrayList<>();
        Optional<String> after = start;
        do {
            Page<Integer> page = notes.call(request.apply(after));
            after = page.next();
            assertThat(text(page.order().toArray())
                            + text(Base64.getUrlDecoder().decode(after.orElse(""))))
                    .doesNotContain(SECRET);
            numbers.addAll(page.rows());
        } while (after.isPresent());
        return numbers;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void noPageOfAQueryOrACommandShowsAKeyAndEachTakesTheOthersCursor() {
        assertThat(rest(START, after -> new Ask("ann", after))).containsExactly(1, 2, 3, 4, 5);
        assertThat(rest(START, after -> new Sweep("ann", after))).containsExactly(1, 2, 3, 4, 5);
        assertThat(rest(notes.call(new Ask("ann", START)).next(), after -> new Sweep("ann", after)))
                .containsExactly(3, 4, 5);
        assertThat(rest(notes.call(new Sweep("ann", START)).next(), after -> new Ask("ann", after)))
                .containsExactly(3, 4, 5);
    }

    @Test
    void aCursorSurvivesARestartAndASplit() {
        Optional<String> ofCommand = notes.call(new Sweep("ann", START)).next();
        Optional<String> ofAll = notes.call(new AskAll(START)).next();
        shard.crash();
        shard.splitAt("m");

        assertThat(rest(ofCommand, after -> new Sweep("ann", after))).containsExactly(3, 4, 5);
        assertThat(rest(ofAll, AskAll::new)).containsExactly(3, 4, 5, 6, 7, 8);
        assertThat(notes.callAsync(new AskAll(START)).join().next()).isEqualTo(ofAll);
    }

    @Test
    void aClientNeedsNoKeyToMergeAPageWithOneThatHasNothingMore() {
        Page<Integer> some = notes.call(new Ask("ann", START));
        Page<Integer> none = notes.call(new Ask("bob", START));

        assertThat(some.merge(none)).isEqualTo(some);
        assertThat(none.merge(some)).isEqualTo(some);
        assertThatThrownBy(() -> some.merge(some)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aChangedAForeignAndAPlainCursorAreRefused() {
        String cursor = notes.call(new Ask("ann", START)).next().orElseThrow();
        List<String> bad = new ArrayList<>(List.of(cursor.substring(0, 20), cursor + "AAAA", plainCursor()));
        bad.add(notes.call(new Ask("zoe", START)).next().orElseThrow());
        for (int at = 0; at < Base64.getUrlDecoder().decode(cursor).length; at++) {
            byte[] changed = Base64.getUrlDecoder().decode(cursor);
            changed[at] ^= 1;
            bad.add(Base64.getUrlEncoder().withoutPadding().encodeToString(changed));
        }

        for (String each : bad) {
            assertThatThrownBy(() -> notes.call(new Ask("ann", Optional.of(each))))
                    .isInstanceOfSatisfying(
                            Refusal.class, refusal -> assertThat(refusal.code()).contains(Refusal.BAD_REQUEST))
                    .hasMessage("the cursor does not belong to this query");
        }
    }

    @Test
    void aCommandContinuesFromACursorOfAnEarlierLevel() {
        assertThat(rest(Optional.of(plainCursor()), after -> new Sweep("ann", after)))
                .containsExactly(3, 4, 5);
    }

    private static String plainCursor() {
        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)))) {
            TableClient client = TableClient.of(SCHEMA, old::append, old::query);
            List.of(1, 2, 3).forEach(number -> client.call(new Put("ann", number)));
            String cursor = client.call(new Sweep("ann", START)).next().orElseThrow();
            assertThat(text(Base64.getUrlDecoder().decode(cursor))).contains(SECRET);
            return cursor;
        }
    }

    @Test
    void aWatchFiresOnlyIfItsPageChanges() {
        shard.splitAt("m");
        try (Watch<Page<Integer>> watch = notes.watch(new AskAll(START))) {
            assertThat(watch.next().rows()).containsExactly(1, 2);
            notes.call(new Put("ann", 1));
            notes.call(new Put("zoe", 9));
            assertThat(watch.next(Duration.ZERO)).isEmpty();
            notes.call(new Put("ann", 0));
            assertThat(watch.next().rows()).containsExactly(0, 1);
        }
    }

    /** The bytes are part of the outcomes of commands. */
    @Test
    void aCommandsCursorKeepsItsBytes() {
        assertThat(notes.call(new Sweep("ann", START)).next())
                .contains("Av-jIg3ITnQkhWjjMRubpKKRERU886VrCDE19Qvr4Sa8hXVMEj0zASHAhY4bVrG1t1bwFdtTY3aM16SyyQ");
    }
}
