package io.quorate.tables;

import io.quorate.statemachine.app.CursorKeySource;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Implements {@code SealsCursors} for one replica. Queries seal with a key that is derived from the cluster's. Commands use only the keys in
 * the shard's state, so nothing that this object holds changes an outcome. The state keeps earlier keys, because a shard that moves to another
 * cluster may have cursors in its rows. Thread-safe.
 */
final class CursorKeys {
    /** The first bytes of the command that stores a key, which follows as an element of the tuple. */
    static final Bytes COMMAND =
            new TupleWriter().raw(Reserved.MARK).string("CursorKey").toBytes();

    static final Bytes QUERY =
            new TupleWriter().raw(Reserved.MARK).string("LacksCursorKey").toBytes();

    private static final int KEY_BYTES = CursorKeySource.KEY_BYTES;

    /** It is part of every apply function, and must not change. */
    private static final int MAX_LOGGED_KEYS = 16;

    private final String application;
    private volatile Optional<CursorKeySource> source = Optional.empty();
    private volatile IntSupplier level = () -> 1;

    /** True if a command's result has the type of a cursor, or a command has used a page. Other shards are spared the entry. */
    private volatile boolean neededByCommands;

    CursorKeys(Schema schema) {
        this.application = schema.name();
        Layout layout = schema.newest();
        this.neededByCommands = layout.requestNames().stream()
                .flatMap(name -> layout.findCommand(name).stream())
                .anyMatch(handler -> mayHoldCursor(handler.results().shape()));
    }

    private static boolean mayHoldCursor(Shape shape) {
        return switch (shape) {
            case Shape.OptionalOf(Shape value) -> value == Shape.Scalar.STRING || mayHoldCursor(value);
            case Shape.RecordOf(List<Shape.Field> fields) -> mayHoldCursor(fields);
            case Shape.OneOf(List<Shape.Field> cases) -> mayHoldCursor(cases);
            case Shape.ListOf(Shape element) -> mayHoldCursor(element);
            case Shape.SetOf(Shape element) -> mayHoldCursor(element);
            case Shape.MapOf(Shape _, Shape value) -> mayHoldCursor(value);
            case Shape.Scalar _, Shape.EnumOf _ -> false;
        };
    }

    private static boolean mayHoldCursor(List<Shape.Field> fields) {
        return fields.stream().anyMatch(field -> mayHoldCursor(field.shape()));
    }

    void use(CursorKeySource keys) {
        source = Optional.of(keys);
    }

    void useLevel(IntSupplier ofShard) {
        level = ofShard;
    }

    private boolean seals() {
        return source.isPresent() && level.getAsInt() >= VersionSupport.SAFE_DEFAULTS;
    }

    private Optional<Bytes> clusterKey() {
        return source.flatMap(keys -> keys.key(seals())).map(key -> CursorCipher.derive(key, application));
    }

    private static List<Bytes> loggedKeys(StateView view) {
        Bytes keys = view.get(StoreKeys.CURSOR_KEYS).orElse(Bytes.EMPTY);
        return IntStream.range(0, keys.length() / KEY_BYTES)
                .mapToObj(i -> keys.slice(i * KEY_BYTES, KEY_BYTES))
                .toList();
    }

    private static Refusal notReady(String why) {
        return new Refusal(
                Refusal.CURSOR_NOT_READY, "the key for cursors is not available yet, because " + why + "; try again");
    }

    /** A shard below feature level 14 seals nothing, but opens the cursors of its route's other shards. */
    CursorSeal ofQuery(StateView view) {
        return new OfQuery(view, false);
    }

    /** A route's shards are raised one by one, so a merge may get plain and sealed pages. Only a trusted sender may mix them. */
    CursorSeal ofMerge(StateView view, boolean trusted) {
        return new OfQuery(view, trusted);
    }

    private final class OfQuery implements CursorSeal {
        private final StateView view;
        private final boolean trusted;

        OfQuery(StateView view, boolean trusted) {
            this.view = view;
            this.trusted = trusted;
        }

        @Override
        public Optional<Bytes> sealingKey() {
            return seals()
                    ? Optional.of(
                            clusterKey().orElseThrow(() -> notReady("this node cannot read the cluster's metadata")))
                    : Optional.empty();
        }

        @Override
        public Stream<Bytes> openingKeys() {
            return Stream.concat(sealingKey().or(CursorKeys.this::clusterKey).stream(), loggedKeys(view).stream());
        }

        @Override
        public boolean acceptsPlain() {
            return trusted || !seals();
        }
    }

    /** @param passing notes a refusal whose cause will pass */
    CursorSeal ofCommand(StateTransaction transaction, UnaryOperator<Refusal> passing) {
        return new CursorSeal() {
            private boolean hasLevel() {
                return transaction.featureLevel() >= VersionSupport.SAFE_DEFAULTS;
            }

            private List<Bytes> keys() {
                neededByCommands = true;
                return hasLevel() ? loggedKeys(transaction) : List.of();
            }

            @Override
            public Optional<Bytes> sealingKey() {
                return keys().stream().findFirst();
            }

            @Override
            public Stream<Bytes> openingKeys() {
                List<Bytes> keys = keys();
                if (keys.isEmpty() && hasLevel()) {
                    throw passing.apply(notReady("the shard's leader has yet to log it"));
                }
                return keys.stream();
            }

            /** A job may have stored its cursor in a row before the shard had a key. */
            @Override
            public boolean acceptsPlain() {
                return true;
            }
        };
    }

    Optional<Bytes> queryForMissingKey() {
        return neededByCommands && seals() ? Optional.of(QUERY) : Optional.empty();
    }

    /** Answers {@link #QUERY}. A shard that was never written stays empty. */
    Bytes lacksKey(StateView view) {
        boolean lacks = view.get(StoreKeys.HEAD).isPresent()
                && clusterKey()
                        .filter(key -> loggedKeys(view).indexOf(key) != 0)
                        .isPresent();
        return lacks ? new TupleWriter().bool(true).toBytes() : Bytes.EMPTY;
    }

    Optional<Bytes> commandToLogKey() {
        return clusterKey().map(key -> new TupleWriter().raw(COMMAND).bytes(key).toBytes());
    }

    /** @throws CodecException if the command is malformed */
    static Bytes keyIn(Bytes command) {
        TupleReader in = new TupleReader(StoreKeys.tail(command, COMMAND.length()));
        Bytes key = in.bytes();
        in.end();
        if (key.length() != KEY_BYTES) {
            throw new CodecException("a key for cursors has " + KEY_BYTES + " bytes, not " + key.length());
        }
        return key;
    }

    /** Applies {@link #COMMAND}. */
    static Bytes store(Bytes key, StateTransaction transaction) {
        transaction.put(
                StoreKeys.CURSOR_KEYS,
                Stream.concat(Stream.of(key), loggedKeys(transaction).stream())
                        .distinct()
                        .limit(MAX_LOGGED_KEYS)
                        .reduce(Bytes.EMPTY, StoreKeys::join));
        return Bytes.EMPTY;
    }
}
