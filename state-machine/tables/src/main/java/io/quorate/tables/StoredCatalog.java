package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Catalog;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a shard's catalog, and holds each build to it. A schema declares all its versions, so there is one rule: what a build declares for the
 * stored version must equal what is stored. A build that differs throws, which halts its replica; a refusal would differ from the result of
 * the other replicas. {@link SchemaEdits} is the only exception.
 */
final class StoredCatalog {
    private static final TupleCodec<Catalog> CODEC = Codecs.NEWEST.of(Catalog.class);

    private StoredCatalog() {}

    static Bytes headOf(Catalog catalog) {
        return new TupleWriter()
                .integer(catalog.version())
                .bytes(StoreKeys.fingerprint(CODEC.encode(catalog)))
                .toBytes();
    }

    static Optional<Catalog> stored(StateView view) {
        return view.get(StoreKeys.CATALOG).map(CODEC::decode);
    }

    /** Returns the layout in which the state is stored, or empty if nothing is. */
    static Optional<Layout> read(Schema schema, StateView view) {
        return view.get(StoreKeys.HEAD).map(head -> checked(schema, head, view));
    }

    /** Returns the layout of the apply version, after bringing the state to it. That takes one small read unless the version has risen. */
    static Layout update(Schema schema, StateTransaction transaction) {
        Layout layout = schema.layout(transaction.applyVersion());
        Optional<Bytes> head = transaction.get(StoreKeys.HEAD);
        if (head.isEmpty() || !head.get().equals(layout.head())) {
            if (head.isPresent()) {
                Layout from = checked(schema, head.get(), transaction);
                if (!from.head().equals(head.get())) {
                    SchemaEdits.rebuildIndexes(stored(transaction).orElseThrow(), from, transaction);
                }
                layout.migration().begin(from.migration(), transaction);
            } else {
                foreignData(schema, transaction).ifPresent(StoredCatalog::halt);
            }
            layout.outboxes().beginCaptures(head.map(StoredCatalog::versionIn).orElse(0), transaction);
            transaction.put(StoreKeys.HEAD, layout.head());
            transaction.put(StoreKeys.CATALOG, CODEC.encode(layout.catalog()));
        }
        return layout;
    }

    /** Says why each command would halt this build's replica. */
    static Optional<String> objection(Schema schema, StateView view) {
        Optional<Bytes> head = view.get(StoreKeys.HEAD);
        return head.isPresent() ? contradiction(schema, head.get(), view) : foreignData(schema, view);
    }

    private static Optional<String> foreignData(Schema schema, StateView view) {
        boolean[] found = {false};
        view.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            found[0] = true;
            return false;
        });
        return found[0]
                ? Optional.of("the shard has data but no catalog, so an earlier build of " + schema.name()
                        + " did not use tables; create a new shard for this build")
                : Optional.empty();
    }

    private static Optional<String> contradiction(Schema schema, Bytes head, StateView view) {
        int version = versionIn(head);
        if (version > schema.version()) {
            return Optional.of("the shard is at version " + version + " of " + schema.name()
                    + ", and this build ends at " + schema.version());
        }
        Layout own = schema.layout(version);
        if (own.head().equals(head)) {
            return Optional.empty();
        }
        Catalog stored = stored(view).orElseThrow();
        if (own.editable && SchemaEdits.conflicts(stored, own.catalog(), view).isEmpty()) {
            return Optional.empty();
        }
        List<String> differences = own.catalog().differencesFrom(stored);
        return Optional.of("this build of " + schema.name() + " contradicts version " + version
                + " of the schema, as the shard has stored it: " + String.join("; ", differences)
                + ". Start a build that declares that version as it was, and its additions, renames and drops after version("
                + (version + 1) + ")");
    }

    private static Layout checked(Schema schema, Bytes head, StateView view) {
        contradiction(schema, head, view).ifPresent(StoredCatalog::halt);
        return schema.layout(versionIn(head));
    }

    private static int versionIn(Bytes head) {
        return (int) new TupleReader(head).integer();
    }

    private static void halt(String objection) {
        throw new IllegalStateException(objection);
    }
}
