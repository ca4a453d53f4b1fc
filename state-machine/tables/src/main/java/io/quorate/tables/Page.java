package io.quorate.tables;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.quorate.tables.CursorCipher.Part;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Some rows of a {@link Range}, from {@link Reads#page}. Continue until {@code next} is empty: a page may be short, or even have no rows,
 * although more follow. Each page shows its own moment, so the pages together are not a snapshot.
 *
 * @param next the cursor of the following page. It is safe in a URL, and stays valid through restarts and splits. From feature level 14 on, it is
 *     encrypted, so it shows no key and cannot be forged
 * @param order tells {@link #merge} where each row belongs; it has no other use, is encrypted like the cursor, and is left out by Jackson
 * @param <R> the row
 */
@Stable
public record Page<R>(
        List<R> rows, Optional<String> next, @JsonIgnore Bytes order) {
    private record Placed<R>(Bytes position, R row) {}

    public Page {
        rows = List.copyOf(rows);
    }

    static <R> Page<R> of(List<R> rows, List<Bytes> positions, Optional<Bytes> next, long limit) {
        TupleWriter order = new TupleWriter().integer(limit);
        positions.forEach(order::bytes);
        return new Page<>(rows, next.map(Cursors::format), order.toBytes());
    }

    /** Returns this plain page with its cursor and its order encrypted, if there is a key. */
    Page<R> sealed(Optional<Bytes> key) {
        return key.map(it -> new Page<>(
                        rows,
                        next.map(cursor -> Cursors.format(CursorCipher.seal(it, Part.CURSOR, Cursors.parse(cursor)))),
                        CursorCipher.seal(it, Part.ORDER, order)))
                .orElse(this);
    }

    private Page<R> opened(CursorSeal seal) {
        return new Page<>(
                rows,
                next.map(cursor -> Cursors.format(seal.open(Part.CURSOR, Cursors.parse(cursor)))),
                seal.open(Part.ORDER, order));
    }

    /** Replaces each row, for example by a summary of it. */
    public <T> Page<T> map(Function<? super R, ? extends T> mapper) {
        return new Page<>(rows.stream().<T>map(mapper).toList(), next, order);
    }

    /**
     * Joins the pages that two shards have returned for the same query into one, in order and within the same limit. Pass {@code Page::merge}
     * to {@link Schema.Builder#queryAll}, or call it in the function that you pass there.
     *
     * @throws IllegalStateException if it is called anywhere else with encrypted pages, because only replicas have their key
     */
    public Page<R> merge(Page<R> other) {
        if (!CursorCipher.isSealed(order) && !CursorCipher.isSealed(other.order)) {
            return mergePlain(other);
        }
        // A client can do this without the key, which spares it a trip to a replica.
        if (CursorCipher.isSealed(order) && other.isExhausted()) {
            return this;
        } else if (CursorCipher.isSealed(other.order) && isExhausted()) {
            return other;
        }
        CursorSeal seal = CursorSeal.CURRENT.orElseThrow(SealedPageException::new);
        // A replica below feature level 14 seals no page of its own, but must not unseal those of other shards.
        return opened(seal)
                .mergePlain(other.opened(seal))
                .sealed(seal.openingKeys().findFirst());
    }

    private boolean isExhausted() {
        return rows.isEmpty() && next.isEmpty();
    }

    private Page<R> mergePlain(Page<R> other) {
        // Beyond the earlier cursor, one shard has not been read.
        Optional<Bytes> end = Stream.concat(next.stream(), other.next.stream())
                .map(Cursors::parse)
                .min(Cursors::compare);
        List<Placed<R>> both = Stream.concat(placed().stream(), other.placed().stream())
                .filter(row -> end.isEmpty() || Cursors.compare(row.position(), end.get()) <= 0)
                .sorted(Comparator.comparing(Placed::position, Cursors::compare))
                .toList();
        long limit = new TupleReader(order).integer();
        List<Bytes> positions = both.stream().limit(limit).map(Placed::position).toList();
        return of(
                both.stream().limit(limit).map(Placed::row).toList(),
                positions,
                both.size() > limit ? Optional.of(positions.get(positions.size() - 1)) : end,
                limit);
    }

    private List<Placed<R>> placed() {
        TupleReader in = new TupleReader(order);
        in.skip();
        List<Placed<R>> placed = new ArrayList<>();
        rows.forEach(row -> placed.add(new Placed<>(in.bytes(), row)));
        return placed;
    }

    @Override
    public String toString() {
        return rows + next.map(cursor -> " and more after " + cursor).orElse("");
    }
}
