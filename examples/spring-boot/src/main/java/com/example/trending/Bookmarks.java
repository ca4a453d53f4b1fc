package com.example.trending;

import io.quorate.tables.Page;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.util.Optional;

/** Keeps the pages that each user has marked, in a table. */
public final class Bookmarks extends TableApplication {

    static final String NAME = "bookmarks";

    record Bookmark(String owner, String page) {}

    record Key(String owner, String page) {}

    sealed interface Call<R> extends Request<R> {}

    record Mark(String owner, String page) implements Call<Bookmark> {}

    record MarksOf(String owner, Optional<String> after) implements Call<Page<Bookmark>> {}

    static final Table<Key, Bookmark> MARKS = Table.of("marks", Key.class, Bookmark.class);

    static final Schema SCHEMA = Schema.builder(NAME, Call.class)
            .table(MARKS)
            .command(Mark.class, Bookmarks::mark)
            .query(MarksOf.class, Bookmarks::marksOf)
            .build();

    public Bookmarks() {
        super(SCHEMA);
    }

    private static Bookmark mark(Mark request, Writes state) {
        requireCaller(request.owner(), state);
        return state.put(MARKS, new Bookmark(request.owner(), request.page()));
    }

    private static Page<Bookmark> marksOf(MarksOf request, Reads state) {
        requireCaller(request.owner(), state);
        return state.page(MARKS.where(request.owner()), request.after(), 20);
    }

    private static void requireCaller(String owner, Reads state) {
        if (!state.caller().is(owner)) {
            throw new Refusal("forbidden", "those are the bookmarks of another user");
        }
    }
}
