package io.quorate.tables;

import io.quorate.topology.api.Stable;
import java.util.List;

/**
 * A command or a query. An application extends this with a sealed interface, and has one record for each kind of request:
 *
 * <pre>{@code
 * sealed interface Call<R> extends Request<R> {}
 *
 * record Pay(String customer, long number) implements Call<Order> {}
 * }</pre>
 *
 * <p>The record's simple name identifies it in the log, so the schema must {@linkplain Schema.Builder#renameRequest declare a rename}. Its first field is its routing key, except in a
 * {@linkplain Schema.Builder#queryAll query on all shards}.
 *
 * @param <R> the result, or {@code Void} if there is none
 */
@Stable
public interface Request<R> {
    /**
     * Returns the keys of rows that the handler uses, as records of the tables' key classes. A request needs this if it uses rows with other
     * routing keys than its first field, as a transfer between two accounts does. It is then rejected unless one shard owns them all.
     *
     * <p>A replica also fetches a command's rows ahead of time, which is faster if they do not fit its caches. Adding or changing this
     * method needs no new version.
     */
    default List<? extends Record> rowKeys() {
        return List.of();
    }
}
