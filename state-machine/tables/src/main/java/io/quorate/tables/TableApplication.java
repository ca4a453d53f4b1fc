package io.quorate.tables;

import io.quorate.statemachine.access.NamedRequests;
import io.quorate.statemachine.access.Permission;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.CursorKeySource;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.RequestObserver;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.app.SealsCursors;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.calls.PendingMessages;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.courier.JournalErasure;
import io.quorate.tables.courier.MessageCourier;
import io.quorate.tables.messages.MessageReceiver;
import io.quorate.tables.messages.MessageRequests;
import io.quorate.tables.messages.RefusedMessages;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.FreeingCommands;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Runs a {@link Schema} as an {@link Application}. The daemon and the test kit need a class with a constructor without arguments, so extend
 * it:
 *
 * <pre>{@code
 * public final class Orders extends TableApplication {
 *     public Orders() {
 *         super(SCHEMA);
 *     }
 * }
 * }</pre>
 *
 * <p>The shard stores a catalog of its tables, indexes, outboxes and commands. A build that declares the stored version differently halts its
 * replica when that opens, and names the difference. {@code node --check} and the kit's {@code upgradeFrom} find the same mistake before a deployment.
 *
 * <p>It also answers the requests of relays and of {@code quorate tables}. So any reader of the shard can list all its rows, and any writer
 * can run a relay; give other callers {@link io.quorate.statemachine.access.RoutePermissions}. Only nodes and operators can deliver and settle messages.
 */
@Stable
public class TableApplication implements Application, Inspectable, MessageSender, NamedRequests, SealsCursors {
    final Schema schema;
    private final EmitTimes emitTimes = new EmitTimes();
    private final HandlerTimes times = new HandlerTimes();
    private final ReplicaFacts replica = new ReplicaFacts();
    private final RowCheck rowCheck = new RowCheck();
    private final UnnamedKeys unnamedKeys;
    private final CursorKeys cursorKeys;
    private final TableQueries queries;

    public TableApplication(Schema schema) {
        this.schema = Objects.requireNonNull(schema, "schema");
        this.unnamedKeys = new UnnamedKeys(schema);
        this.cursorKeys = new CursorKeys(schema);
        this.queries = new TableQueries(schema, emitTimes, times, unnamedKeys, cursorKeys, replica);
    }

    @Override
    public final String name() {
        return schema.name();
    }

    @Override
    public final int version() {
        return schema.version();
    }

    @Override
    public final int oldestVersion() {
        return schema.oldestVersion();
    }

    @Override
    public final boolean usesWallClock() {
        return true;
    }

    @Internal
    @Override
    public final Optional<String> codeOfRefusal(Bytes refusal) {
        return RefusalText.decode(refusal.utf8()).code();
    }

    /** Returns true for an operator's deletions, and for the deletion of delivered events and messages. */
    @Override
    public final boolean freesSpace(Bytes command) {
        return FreeingCommands.include(command);
    }

    @Override
    public final void validate(Bytes command, int applyVersion) {
        Layout layout = schema.layout(applyVersion);
        if (command.startsWith(Messages.START)) {
            Messages.decode(command).ifPresent(MessageRequests::validate);
        } else if (command.startsWith(Correction.START)) {
            Corrections.validate(layout, Correction.decode(command).orElseThrow());
        } else if (command.startsWith(CursorKeys.COMMAND)) {
            CursorKeys.keyIn(command);
        } else if (OutboxRequests.isOne(command)) {
            ReservedRequests.validate(layout, OutboxRequests.decode(command));
        } else if (command.startsWith(Reserved.MARK)) {
            ReservedRequests.validate(layout, Reserved.decode(command));
        } else {
            TupleReader in = OmittedFields.readerOf(command);
            layout.loggable(Handler.nameIn(in), false).decode(in);
        }
    }

    @Internal
    @Override
    public final Bytes commandToLog(Bytes command, LogVersions versions) {
        return CallQueries.commandToLog(schema, command, versions);
    }

    @Override
    public final ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        Layout layout = StoredCatalog.update(schema, transaction);
        Supplier<Bytes> command;
        try {
            command = prepare(layout, entry, transaction);
        } catch (CodecException malformed) {
            return refusal(layout, transaction, Refusal.of(Refusal.BAD_REQUEST, malformed.getMessage()));
        }
        try {
            return ApplyResult.of(command.get());
        } catch (Refusal refusal) {
            return refusal(layout, transaction, refusal);
        }
    }

    private static ApplyResult refusal(Layout layout, StateTransaction transaction, Refusal refusal) {
        return ApplyResult.refusal(refusal.encode(layout.has(Catalog.REFUSAL_CODES, transaction)));
    }

    /** Decodes a command without running it. */
    private Supplier<Bytes> prepare(Layout layout, LogEntry entry, StateTransaction transaction) {
        Bytes command = entry.payload();
        if (command.startsWith(Messages.START)) {
            Messages.Request request = Messages.decode(command).orElseThrow();
            MessageRequests.validate(request);
            return () -> {
                MessageRequests.levelObjection(request, transaction).ifPresent(tooLow -> {
                    throw Refusal.of(Refusal.BAD_REQUEST, tooLow);
                });
                return MessageRequests.apply(
                        request,
                        entry,
                        transaction,
                        (message, revision, random) -> receive(layout, message, entry, revision, random, transaction));
            };
        } else if (command.startsWith(Correction.START) && transaction.featureLevel() >= VersionSupport.SERVICES) {
            Correction correction = Correction.decode(command).orElseThrow();
            Corrections.validate(layout, correction);
            return () -> Corrections.apply(
                    layout.table(correction.table()), correction, Emitting.of(layout, entry, transaction, emitTimes));
        } else if (command.startsWith(CursorKeys.COMMAND)
                && transaction.featureLevel() >= VersionSupport.SAFE_DEFAULTS) {
            Bytes key = CursorKeys.keyIn(command);
            return () -> CursorKeys.store(key, transaction);
        } else if (OutboxRequests.isOne(command) && layout.outboxes().areQueues(transaction.featureLevel())) {
            OutboxRequests.Request request = OutboxRequests.decode(command);
            ReservedRequests.validate(layout, request);
            return () -> ReservedRequests.apply(request, entry, Emitting.of(layout, entry, transaction, emitTimes));
        } else if (command.startsWith(Reserved.MARK)) {
            Reserved reserved = Reserved.decode(command, transaction.featureLevel());
            ReservedRequests.validate(layout, reserved);
            return () -> ReservedRequests.apply(reserved, entry, Emitting.of(layout, entry, transaction, emitTimes));
        }
        OmittedFields.Split split = OmittedFields.split(command, transaction.featureLevel());
        TupleReader in = new TupleReader(split.command());
        Handler<?, ?> handler =
                layout.loggable(Handler.nameIn(in), entry.record().timer().isPresent());
        CommandContext context = CommandContext.of(entry, handler.name());
        if (transaction.featureLevel() >= VersionSupport.SERVICES && handler.kind() == Handler.Kind.COMMAND) {
            in.observe(context.erasures.observerOf(handler, split.omitted()));
        }
        Request<?> request = handler.decode(in);
        Source source = entry.record().timer().isPresent() ? Source.TIMER : Source.COMMAND;
        return () -> times.run(
                handler,
                source,
                Optional.of(context),
                () -> run(
                        layout, handler, request, context, transaction, unnamedKeys.useBy(handler, command, request)));
    }

    private Optional<MessageReceiver.Unapplied> receive(
            Layout layout,
            Messages.Message sent,
            LogEntry entry,
            long revision,
            RandomGenerator random,
            StateTransaction transaction) {
        Bytes message = sent.request();
        TupleReader in = new TupleReader(message);
        Handler<?, ?> handler;
        Request<?> request;
        try {
            handler = layout.command(in.string());
            request = handler.decode(in);
        } catch (CodecException unknown) {
            String reason = unknown.getMessage() + "; deploy the sender's build, and run 'quorate shards upgrade'";
            return Optional.of(new MessageReceiver.Postponed(reason, false, false));
        }
        CommandContext context =
                CommandContext.ofMessage(entry, handler.name(), revision, random, transaction.featureLevel());
        context.trace = sent.traceParent();
        transaction.keepChanges();
        try {
            times.run(
                    handler,
                    Source.MESSAGE,
                    Optional.of(context),
                    () -> run(
                            layout,
                            handler,
                            request,
                            context,
                            transaction,
                            unnamedKeys.useBy(handler, message, request)));
            times.delivered(handler, transaction.wallClockMillis(entry) - sent.sentMillis());
            return Optional.empty();
        } catch (Refusal refusal) {
            transaction.undoChanges();
            return Optional.of(context.unapplied(refusal));
        }
    }

    private Bytes run(
            Layout layout,
            Handler<?, ?> handler,
            Request<?> request,
            CommandContext context,
            StateTransaction transaction,
            KeyUse keys) {
        Function<StateTransaction, Bytes> call = state -> {
            CursorSeal seal = cursorKeys.ofCommand(state, refusal -> Writes.passing(refusal, context, state));
            Writes writes = new Writes(layout, context, state, keys, emitTimes, seal);
            Bytes result = seal.around(() -> handler.run(request, writes));
            writes.sending.finish();
            return result;
        };
        return layout.has(Catalog.REFUSE_ON_EXCEPTION, transaction)
                ? HandlerFailures.contain(handler.shownName(), context.entry, transaction, call)
                : call.apply(transaction);
    }

    @Internal
    @Override
    public final Courier courier(ShardId sender, Network network) {
        return new MessageCourier(sender, network);
    }

    @Internal
    @Override
    public final boolean hasJournals(UnaryOperator<Bytes> query) {
        return JournalErasure.isNeeded(query);
    }

    @Internal
    @Override
    public final void discardJournals(UnaryOperator<Bytes> commit) {
        JournalErasure.run(commit);
    }

    @Internal
    @Override
    public final Optional<Permission> permissionOfCommand(Bytes command) {
        return RequestPermissions.ofCommand(command);
    }

    @Internal
    @Override
    public final Optional<Permission> permissionOfQuery(Bytes query) {
        return RequestPermissions.ofQuery(schema, query);
    }

    @Internal
    @Override
    public final Bytes queryForLimitedCaller(Bytes query) {
        return RequestPermissions.forLimitedCaller(query);
    }

    @Internal
    @Override
    public final Bytes refusalForLimitedCaller(Bytes refusal, UnaryOperator<String> shown) {
        return RequestPermissions.refusalForLimitedCaller(refusal, shown);
    }

    @Internal
    @Override
    public final Bytes answerForLimitedCaller(Bytes answer, UnaryOperator<String> shown) {
        return QueryAnswers.withRefusal(answer, refusal -> refusalForLimitedCaller(refusal, shown));
    }

    @Internal
    @Override
    public final void useCursorKey(CursorKeySource source) {
        cursorKeys.use(source);
    }

    @Internal
    @Override
    public final void useFeatureLevel(IntSupplier level) {
        cursorKeys.useLevel(level);
        replica.level = level;
    }

    @Internal
    @Override
    public final void useRenumbering(LongSupplier distance) {
        replica.renumbering = Optional.of(distance);
    }

    @Internal
    @Override
    public final Optional<Bytes> queryForMissingKey() {
        return cursorKeys.queryForMissingKey();
    }

    @Internal
    @Override
    public final Optional<Bytes> commandToLogKey() {
        return cursorKeys.commandToLogKey();
    }

    /** Lets a node read the pending messages. */
    @Internal
    @Override
    public final UndeliveredQueue queue(UnaryOperator<Bytes> query) {
        return new PendingMessages(query);
    }

    /** Returns true for the row with the reason of a refused message. */
    @Internal
    @Override
    public final boolean isWording(Bytes key) {
        return RefusedMessages.isWording(key);
    }

    @Override
    public final void skipped(LogEntry entry, StateTransaction transaction) {
        MessageRequests.skipped(entry, transaction);
    }

    @Internal
    @Override
    public final Report inspect(StateView view) {
        Layout layout = StoredCatalog.read(schema, view).orElseGet(() -> schema.layout(schema.oldestVersion()));
        return new Report(
                Backlogs.of(layout, view, emitTimes),
                layout.indexes().stream()
                        .flatMap(index -> index.entries.unready(view).stream())
                        .filter(index -> !index.duplicates().isEmpty())
                        .map(Reserved.UnreadyIndex::name)
                        .toList(),
                MessageRequests.counts(layout.catalog(), view),
                rowCheck.advance(layout, schema.newest(), view),
                rowCheck.hasMore());
    }

    @Override
    public final Optional<String> incompatibility(StateView view) {
        return StoredCatalog.objection(schema, view);
    }

    @Internal
    @Override
    public final List<String> upgradeObjections(
            int from, int to, StateView view, Consumer<BiConsumer<Bytes, Bytes>> timers) {
        return PendingWork.objections(schema.declared(), from, to, view, timers);
    }

    @Override
    public final void reportUnnamedKeysTo(Consumer<String> listener) {
        unnamedKeys.reportTo(listener);
    }

    @Internal
    @Override
    public final void reportRequestsTo(RequestObserver observer) {
        times.reportTo(observer);
    }

    @Internal
    @Override
    public final Optional<String> nameForMetrics(Bytes request) {
        return HandlerTimes.nameOf(schema.newest(), CallerQuery.anonymous(request));
    }

    @Internal
    @Override
    public final Optional<String> refusalOfQuery(Bytes query, Bytes answer) {
        return HandlerTimes.codeOf(query, answer);
    }

    @Override
    public final Bytes query(Bytes named, StateView view) {
        return queries.answer(CallerQuery.anonymous(named), Caller.client(CallerQuery.callerOf(named), true), view);
    }

    @Override
    public final List<Bytes> keysToRead(Bytes command) {
        try {
            if (Messages.decode(command).orElse(null) instanceof Messages.Deliver batch) {
                return batch.messages().stream()
                        .flatMap(message -> RowKeys.rowsOf(schema, message.request()).stream())
                        .toList();
            }
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
        return command.startsWith(Reserved.MARK) ? List.of() : RowKeys.rowsOf(schema, command);
    }

    @Override
    public final List<Bytes> routingKeysOfCommand(Bytes command) {
        return routingKeys(command, false);
    }

    @Override
    public final List<Bytes> routingKeysOfQuery(Bytes named) {
        Bytes query = CallerQuery.anonymous(named);
        return routingKeys(EncodedCall.requestIn(query), true);
    }

    private List<Bytes> routingKeys(Bytes request, boolean query) {
        if (request.startsWith(Reserved.MARK)) {
            return List.of();
        }
        TupleReader in = OmittedFields.readerOf(request);
        String name = Handler.nameIn(in);
        Handler<?, ?> handler =
                query ? schema.newest().query(name) : schema.newest().command(name);
        if (handler.kind() == Handler.Kind.QUERY_ALL) {
            return List.of();
        }
        Bytes first = RoutingKeys.of(request, in.position());
        return handler.namesRows() ? schema.rowKeys().routingKeys(first, handler.decode(in)) : List.of(first);
    }

    @Override
    public final OptionalInt trimsSinceVersion() {
        return OptionalInt.of(1);
    }

    /** Drops each row of another shard together with its index entries and its timer, and then the events of that shard. */
    @Override
    public final Optional<Bytes> trim(
            LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        return StoredCatalog.read(schema, transaction)
                .flatMap(layout -> Trims.step(layout, entry, keeps, from, transaction));
    }

    @Override
    public final OptionalInt migratesSinceVersion() {
        return OptionalInt.of(1);
    }

    /** Stores the new version's catalog, runs its backfills, and builds its new indexes. */
    @Override
    public final Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        return StoredCatalog.update(schema, transaction).migration().step(transaction);
    }
}
