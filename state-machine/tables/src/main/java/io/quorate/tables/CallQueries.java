package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Labels;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.CallQuery.Answers;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.tables.wire.CallQuery.Operation;
import io.quorate.tables.wire.CallQuery.Preparation;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Sha256;
import io.quorate.wal.log.VersionSupport;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Answers a {@link CallQuery}. It does what a {@link TableClient} of this build would do, so a request has the same bytes and routing keys
 * however its JSON was spelled, and an idempotency key finds its repeat.
 */
final class CallQueries {
    /** No client may send a request of another kind. */
    private static final Map<Handler.Kind, Kind> CALLABLE = Map.of(
            Handler.Kind.COMMAND, Kind.COMMAND, Handler.Kind.QUERY, Kind.QUERY, Handler.Kind.QUERY_ALL, Kind.QUERY_ALL);

    private CallQueries() {}

    /** @param layout that of the shard's version */
    static Bytes answer(Schema schema, Layout layout, Bytes query) {
        CallQuery.Question question = CallQuery.decode(query).question();
        return switch (question) {
            case CallQuery.Prepare prepare -> Answers.PREPARATION.encode(prepare(schema, layout, prepare));
            case CallQuery.Merge merge -> merge(schema.forClients().query(schema.firstName(merge.name())), merge);
            case CallQuery.Describe _ ->
                Answers.SERVICE.encode(new CallQuery.Service(
                        schema.name(),
                        layout.version(),
                        operations(layout),
                        layout.catalog().tables(),
                        layout.catalog().outboxes(),
                        eventLabels(layout),
                        layout.catalog().outboxes().stream()
                                .map(Catalog.OutboxInfo::name)
                                .filter(name -> layout.outboxes()
                                        .find(name)
                                        .orElseThrow()
                                        .source()
                                        .isPresent())
                                .toList()));
        };
    }

    private static Preparation prepare(Schema schema, Layout layout, CallQuery.Prepare call) {
        Optional<Handler<?, ?>> found = find(schema.newest(), schema.firstName(call.name()));
        if (found.isEmpty()) {
            return new CallQuery.Unknown(schema.name() + " has no request " + CodecException.quote(call.name())
                    + ", but only "
                    + operations(schema.newest()).stream().map(Operation::name).toList()
                    + "; a new request needs its build on all replicas");
        }
        Handler<?, ?> handler = found.get();
        Kind kind = CALLABLE.get(handler.kind());
        if (kind == null) {
            return new CallQuery.Unknown("only the application itself may send " + call.name());
        } else if (layout.isDropped(handler.type())) {
            return new CallQuery.Unknown("version " + layout.version() + " has dropped the command " + call.name());
        }
        try {
            CallJson.Fields fields = fields(schema, call);
            Request<?> request = (Request<?>) handler.requests().decode(fields.tuple());
            Bytes bytes = schema.encode(request);
            return description(schema, layout, handler)
                    .with(
                            bytes,
                            kind == Kind.QUERY_ALL
                                    ? List.of()
                                    : schema.rowKeys().routingKeys(RoutingKeys.ofRequest(bytes), request),
                            kind == Kind.COMMAND ? fields.omitted() : OmittedFields.NONE);
        } catch (RuntimeException e) { // rowKeys() may throw anything.
            return invalid(call.name(), e);
        }
    }

    /**
     * Returns the request that {@link #prepare} would return for the same JSON. It is empty if that would fail, if the caller's form is outdated,
     * or if the caller may have chosen the wrong shard.
     */
    static Optional<Bytes> requestOf(Schema schema, Layout layout, EncodedCall call, Kind kind) {
        try {
            OmittedFields.Split split = OmittedFields.split(call.request());
            TupleReader in = new TupleReader(split.command());
            Optional<Handler<?, ?>> handler = find(schema.newest(), in.string())
                    .filter(found -> CALLABLE.get(found.kind()) == kind && !layout.isDropped(found.type()))
                    .filter(found -> description(schema, layout, found)
                                    .form()
                                    .orElseThrow()
                                    .fingerprint()
                            == call.fingerprint());
            if (handler.isEmpty()) {
                return Optional.empty();
            }
            Request<?> request = handler.get().decode(in);
            Bytes bytes = schema.encode(request);
            Bytes sent = RoutingKeys.ofRequest(call.request());
            List<Bytes> keys = schema.rowKeys().routingKeys(RoutingKeys.ofRequest(bytes), request);
            boolean placed =
                    keys.get(0).equals(sent) && (!call.oneKey() || keys.stream().allMatch(sent::equals));
            return placed ? Optional.of(split.omitted().appendTo(bytes)) : Optional.empty();
        } catch (RuntimeException invalid) { // The caller learns the cause from prepare().
            return Optional.empty();
        }
    }

    /** Returns the command that the leader logs in place of a client's. Below feature level 14, it drops the trailer of omitted fields. */
    static Bytes commandToLog(Schema schema, Bytes sent, LogVersions versions) {
        Bytes command = EncodedCall.decode(sent)
                .flatMap(call -> requestOf(schema, schema.layout(versions.applyVersion()), call, Kind.COMMAND))
                .orElse(sent);
        if (versions.featureLevel() >= VersionSupport.SAFE_DEFAULTS) {
            return command;
        }
        return command.startsWith(Reserved.MARK)
                ? Messages.withoutTraces(command)
                : OmittedFields.split(command).command();
    }

    /** Returns what all calls of one request share. */
    private static CallQuery.Prepared description(Schema schema, Layout layout, Handler<?, ?> newest) {
        return layout.description(newest, handler -> {
            Bytes unsigned = Answers.PREPARATION.encode(describe(schema, layout, handler, 0));
            return describe(
                    schema, layout, handler, Bytes.wrap(Sha256.of(unsigned)).longAt(0));
        });
    }

    private static CallQuery.Prepared describe(Schema schema, Layout layout, Handler<?, ?> handler, long fingerprint) {
        Kind kind = CALLABLE.get(handler.kind());
        CallQuery.Form form = new CallQuery.Form(
                fingerprint,
                handler.name(),
                handler.requests().shape(),
                handler.requests().labels(handler.since(), any -> true));
        return new CallQuery.Prepared(
                kind,
                Bytes.EMPTY,
                handler.shapes().encode(),
                List.of(),
                schema.version(),
                layout.version(),
                schema.version() == 1 ? List.of() : handler.results().labels(handler.since(), any -> true),
                renamedResult(schema, layout, handler),
                kind == Kind.QUERY_ALL ? Optional.empty() : Optional.of(form),
                List.of(),
                true);
    }

    /** The JSON of a result changes with the shard's version, and not with its build. */
    private static Optional<Shape> renamedResult(Schema schema, Layout layout, Handler<?, ?> newest) {
        Codecs codecs = schema.declared().codecs();
        if (!codecs.hasRenamesUpTo(layout.version())) {
            return Optional.empty();
        }
        return Optional.of(
                layout == schema.newest()
                        ? newest.results().shape()
                        : newest.resultShape(codecs.namedAt(layout.version())));
    }

    /** Takes the JSON of any version, so that a field which a later one adds or renames breaks no caller. A failure is that of the newest. */
    private static CallJson.Fields fields(Schema schema, CallQuery.Prepare call) {
        List<Handler<?, ?>> versions = IntStream.iterate(
                        schema.version(), version -> version >= 1, version -> version - 1)
                .mapToObj(version -> find(schema.layout(version), schema.firstName(call.name())))
                .<Handler<?, ?>>flatMap(Optional::stream)
                .toList();
        Optional<CodecException> failure = Optional.empty();
        Set<Shape> tried = new HashSet<>();
        for (Handler<?, ?> handler : versions) {
            Shape shape = handler.requests().shape();
            if (!tried.add(shape)) {
                continue;
            }
            try {
                Labels labels = Labels.of(shape, handler.requests().labels(handler.since(), any -> true));
                return CallJson.request(shape, labels, call.json());
            } catch (CodecException e) {
                failure = failure.or(() -> Optional.of(e));
            }
        }
        throw failure.orElseThrow();
    }

    /** This text is never logged, so it may quote any exception of a constructor. */
    private static Preparation invalid(String name, RuntimeException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        String detail =
                cause.getMessage() == null || reason.contains(cause.getMessage()) ? "" : ": " + cause.getMessage();
        // The round trip replaces a lone surrogate, which a tuple cannot hold.
        return new CallQuery.Invalid(
                Bytes.utf8("bad request " + name + ": " + reason + detail).utf8(),
                cause instanceof Refusal refusal ? refusal.code() : Optional.empty());
    }

    private static <R> Bytes merge(Handler<?, R> handler, CallQuery.Merge merge) {
        if (handler.kind() != Handler.Kind.QUERY_ALL || merge.results().isEmpty()) {
            throw new CodecException("there is nothing to merge for " + handler.name());
        }
        try {
            Optional<Refusal> mismatch = handler.mismatch(merge.shapes());
            if (mismatch.isPresent()) {
                throw mismatch.get();
            }
            R merged = handler.results().decode(merge.results().get(0));
            for (Bytes result : merge.results().subList(1, merge.results().size())) {
                merged = handler.merge(merged, handler.results().decode(result));
            }
            return QueryAnswers.of(handler.results().encode(merged));
        } catch (Refusal refusal) {
            return QueryAnswers.of(refusal, true);
        }
    }

    private static Map<String, List<Labels.Label>> eventLabels(Layout layout) {
        return layout.catalog().outboxes().stream()
                .flatMap(info -> layout.outbox(info.name()).stream())
                .collect(Collectors.toMap(
                        Outbox::name, outbox -> layout.events(outbox).labels(0, layout::isRow)));
    }

    private static List<Operation> operations(Layout layout) {
        return layout.requestNames().stream()
                .flatMap(name -> find(layout, name).stream())
                .filter(handler -> CALLABLE.containsKey(handler.kind()) && !layout.isDropped(handler.type()))
                .sorted(Comparator.comparing(Handler::shownName))
                .map(handler -> new Operation(
                        handler.shownName(),
                        CALLABLE.get(handler.kind()),
                        handler.info().request(),
                        handler.info().result(),
                        handler.requests().labels(handler.since(), layout::isRow),
                        handler.results().labels(handler.since(), layout::isRow)))
                .toList();
    }

    private static Optional<Handler<?, ?>> find(Layout layout, String name) {
        try {
            return layout.findCommand(name).or(() -> Optional.of(layout.query(name)));
        } catch (CodecException unknown) {
            return Optional.empty();
        }
    }
}
