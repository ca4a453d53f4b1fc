package io.quorate.tables;

import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.messages.MessageRequests;
import io.quorate.tables.outbox.Outboxes;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.RowQuery;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.tables.wire.TracedQuery;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Answers the queries of a {@link TableApplication}: the reserved ones itself, and the others through their handlers. Thread-safe. */
record TableQueries(
        Schema schema,
        EmitTimes emitTimes,
        HandlerTimes times,
        UnnamedKeys unnamedKeys,
        CursorKeys cursorKeys,
        ReplicaFacts replica) {
    Bytes answer(Bytes query, Caller caller, StateView view) {
        Optional<TracedQuery> traced = TracedQuery.decode(query);
        if (traced.isPresent()) {
            return trace(traced.get().query(), caller, view).encode();
        }
        return ShapedQuery.decode(query)
                .map(shaped -> answerShaped(shaped, () -> caller, view))
                .orElseGet(() -> answer(query, view, false, () -> caller));
    }

    private TracedQuery.Answer trace(ShapedQuery query, Caller caller, StateView view) {
        AtomicBoolean looked = new AtomicBoolean();
        Supplier<Caller> noted = () -> {
            looked.set(true);
            return caller;
        };
        Bytes answer = answerShaped(query, noted, view);
        return new TracedQuery.Answer(looked.get(), answer);
    }

    private Bytes answerShaped(ShapedQuery shaped, Supplier<Caller> caller, StateView view) {
        return schema.newest()
                .query(Handler.nameIn(new TupleReader(shaped.query())))
                .mismatch(shaped.shapes())
                .map(refusal -> QueryAnswers.of(refusal, true))
                .orElseGet(() -> answer(shaped.query(), view, true, caller));
    }

    private Bytes answer(Bytes sent, StateView state, boolean shaped, Supplier<Caller> caller) {
        Optional<Layout> stored = StoredCatalog.read(schema, state);
        // A shard without a catalog is empty. It is at version 1, or will store its catalog in a moment.
        Layout layout = stored.orElseGet(() -> schema.layout(schema.oldestVersion()));
        StateView view = SchemaEdits.forQueries(layout, state);
        Optional<EncodedCall> encoded = EncodedCall.decode(sent);
        if (encoded.isEmpty() && sent.startsWith(Reserved.MARK)) {
            return reserved(layout, sent, view);
        }
        Bytes query = encoded.map(call -> CallQueries.requestOf(schema, layout, call, CallQuery.Kind.QUERY)
                        .orElseThrow(() -> new CodecException("the query must be prepared by a replica")))
                .orElse(sent);
        TupleReader in = new TupleReader(query);
        String name = Handler.nameIn(in);
        Request<?> request = schema.newest().query(name).decode(in);
        Handler<?, ?> handler = layout.query(name);
        Optional<KeyUse> keys = handler.kind() == Handler.Kind.QUERY_ALL
                ? Optional.empty()
                : Optional.of(unnamedKeys.useBy(handler, query, request));
        CursorSeal seal = cursorKeys.ofQuery(view);
        try {
            return QueryAnswers.of(times.run(
                    handler,
                    Source.QUERY,
                    Optional.empty(),
                    () -> seal.around(() ->
                            handler.run(request, new Reads(layout, view, stored.isEmpty(), keys, caller, seal)))));
        } catch (Refusal refusal) {
            return QueryAnswers.of(refusal, shaped || encoded.isPresent());
        }
    }

    private Bytes reserved(Layout layout, Bytes query, StateView view) {
        if (query.startsWith(CallQuery.START)) {
            return cursorKeys.ofMerge(view, true).around(() -> CallQueries.answer(schema, layout, query));
        } else if (query.startsWith(RequestPermissions.UNTRUSTED)) {
            Bytes call = StoreKeys.tail(query, RequestPermissions.UNTRUSTED.length());
            return cursorKeys.ofMerge(view, false).around(() -> CallQueries.answer(schema, layout, call));
        } else if (query.equals(CursorKeys.QUERY)) {
            return cursorKeys.lacksKey(view);
        } else if (query.equals(RequestPermissions.CATALOG)) {
            return RequestPermissions.catalog(layout, view);
        } else if (query.startsWith(RowQuery.START)) {
            return RowQueries.answer(layout, query, view);
        } else if (OutboxRequests.isOne(query)) {
            OutboxRequests.Request request = OutboxRequests.decode(query);
            // A consumer may be deployed before the version that adds its outbox.
            StoredOutbox outbox =
                    layout.outboxes().find(request.outbox()).orElseGet(() -> StoredOutbox.named(request.outbox()));
            return Outboxes.query(outbox, request, replica.at(layout), view);
        } else if (query.startsWith(Messages.START)) {
            return MessageRequests.query(
                    layout.catalog(), Messages.decode(query).orElseThrow(), view);
        }
        try {
            return ReservedRequests.query(layout, Reserved.decode(query), ComputedRows.of(layout, view), emitTimes);
        } catch (Refusal refusal) {
            throw new IllegalArgumentException(refusal.getMessage(), refusal);
        }
    }
}
