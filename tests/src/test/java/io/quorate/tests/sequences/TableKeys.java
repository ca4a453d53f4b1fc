package io.quorate.tests.sequences;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.tables.Index;
import io.quorate.tables.Range;
import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the writers' keys in a table, to which version 2 adds an index. It turns their puts into commands of its schema, and passes the
 * requests of {@code quorate tables} on. It answers any other query with all keys; see {@link #INDEXED}.
 */
final class TableKeys implements Application {
    static final String NAME = "tables";

    /** At version 2, an answer continues with this text, and then with {@link #BUILDING} or with the keys that the index has. */
    static final String INDEXED = " indexed: ";

    static final String BUILDING = "building";

    /** A planted fault: this command also deletes all entries of the index. */
    static final Bytes LOSE_INDEX = new KvCommand.Put(Bytes.utf8("lose-index"), Bytes.EMPTY).encode();

    record Row(String key, int bucket) {}

    record Key(String key) {}

    sealed interface Call<R> extends Request<R> {}

    record Put(String key) implements Call<Row> {}

    record All() implements Call<String> {}

    private static final Table<Key, Row> ROWS = Table.of("rows", Key.class, Row.class);
    private static final Index<Row> BY_BUCKET = ROWS.index("by-bucket", "bucket");
    private static final Schema SCHEMA = Schema.builder(NAME, Call.class)
            .table(ROWS)
            .allowImports()
            .command(
                    Put.class,
                    (put, state) -> state.put(ROWS, new Row(put.key(), put.key().hashCode() % 5)))
            .queryAll(All.class, (all, state) -> listing(state), String::concat)
            .version(2)
            .index(BY_BUCKET)
            .build();

    private final TableApplication tables = new TableApplication(SCHEMA);
    private final int version;

    private final Set<String> refused;

    /**
     * @param version the newest apply version of this build
     * @param refused the keys that an edit without a new version refuses
     */
    TableKeys(int version, Set<String> refused) {
        this.refused = refused;
        this.version = version;
    }

    private static String listing(Reads state) {
        String rows = keys(state, ROWS.all());
        return state.version() == 1
                ? rows
                : rows + INDEXED + (state.isReady(BY_BUCKET) ? keys(state, BY_BUCKET.all()) : BUILDING);
    }

    private static String keys(Reads state, Range<Row> range) {
        return state.list(range).stream().map(Row::key).collect(Collectors.joining(" "));
    }

    private static Bytes translated(Bytes command) {
        return command.startsWith(Reserved.MARK)
                ? command
                : SCHEMA.encode(new Put(
                        ((KvCommand.Put) KvCommand.decode(command)).key().utf8()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int oldestVersion() {
        return tables.oldestVersion();
    }

    @Override
    public boolean usesWallClock() {
        return tables.usesWallClock();
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        if (entry.payload().startsWith(Reserved.MARK)) {
            return tables.apply(entry, transaction);
        }
        if (entry.payload().equals(LOSE_INDEX)) {
            Bytes entries = new TupleWriter().integer(3).toBytes();
            transaction.deleteRange(entries, Optional.of(TupleWriter.endOf(entries)));
        }
        if (refused.contains(
                ((KvCommand.Put) KvCommand.decode(entry.payload())).key().utf8())) {
            return ApplyResult.refusal("this build no longer takes that key");
        }
        LogRecord put = LogRecord.sessionless(entry.kind(), translated(entry.payload()));
        ApplyResult result =
                tables.apply(new LogEntry(entry.lsn(), entry.epoch(), entry.timestampMillis(), put), transaction);
        return result.refused() ? result : ApplyResult.of(new KvResult.Done().encode());
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        if (query.startsWith(Reserved.MARK)) {
            return tables.query(query, view);
        }
        TableClient reader = TableClient.of(
                SCHEMA,
                command -> {
                    throw new AssertionError("a query has sent a command");
                },
                all -> tables.query(all, view));
        return Bytes.utf8(reader.call(new All()));
    }

    @Override
    public List<Bytes> routingKeysOfCommand(Bytes command) {
        return tables.routingKeysOfCommand(translated(command));
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return tables.trimsSinceVersion();
    }

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        return tables.trim(entry, keeps, from, transaction);
    }

    @Override
    public OptionalInt migratesSinceVersion() {
        return tables.migratesSinceVersion();
    }

    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        return tables.migrate(entry, from, transaction);
    }
}
