package io.quorate.tables;

import io.quorate.tables.Handler.Kind;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tables, indexes, outboxes and requests of an application, through all its versions. Both the shard and its clients use it. Immutable;
 * building one is slow, so keep it in a constant.
 *
 * <pre>{@code
 * static final Schema SCHEMA = Schema.builder("orders", Call.class)
 *         .table(ORDERS)
 *         .command(Place.class, Orders::place)
 *         .query(OrdersOf.class, (of, state) -> state.page(ORDERS.where(of.customer()), of.after(), 50))
 *         .version(2)
 *         .added(Order.class, "note")
 *         .index(BY_STATUS)
 *         .build();
 * }</pre>
 *
 * <h2>Change</h2>
 *
 * The declarations read as a history. Once a version has run, leave its declarations as they are, and put additions after a new {@link
 * Builder#version}. Restart the nodes one by one with the new build, and run {@code quorate shards upgrade ROUTE}. Until then the new
 * build stores and answers what the old one does, and rejects what that does not know.
 *
 * <p>A version can add tables, indexes, outboxes, requests, enum constants, records of a sealed interface, and fields at the end of a record.
 * It can rename a field, a table or a request, and drop a table, an index, an outbox or a command; a name is never used again. Nothing else that is
 * stored or logged can be removed, renamed or given another type. Other classes can be renamed freely, except for the records of a sealed
 * interface. A query can be added or removed without a version.
 */
@Stable
public final class Schema {
    private final Declarations declared;
    private final int oldestVersion;
    private final List<Layout> layouts;
    private final RowKeys rowKeys;
    private final Map<String, String> firstNames = new HashMap<>();

    /** Knows the newest version, and skips the fields that an even newer shard has added to a result or an event. */
    private final Layout forClients;

    private Schema(Declarations declared, int oldestVersion, int version) {
        this.declared = declared;
        this.oldestVersion = oldestVersion;
        this.layouts = IntStream.rangeClosed(1, version)
                .mapToObj(each -> new Layout(declared, each))
                .toList();
        this.forClients = new Layout(declared.lenient(), version);
        this.rowKeys = new RowKeys(declared.tables().keySet());
        for (Handler.Declaration<?, ?> request : declared.requests()) {
            List<String> names = declared.changes().names(request.type());
            names.forEach(name -> firstNames.put(name, names.get(0)));
        }
    }

    /**
     * Begins a schema at version 1.
     *
     * @param name the application's name: lower-case letters, digits and dashes
     * @param requests the sealed interface of all its {@linkplain Request requests}
     */
    public static Builder builder(String name, Class<?> requests) {
        return new Builder(name, requests);
    }

    public String name() {
        return declared.name();
    }

    /** Returns the newest version. */
    public int version() {
        return layouts.size();
    }

    /** Returns the oldest version whose commands this build can apply. */
    public int oldestVersion() {
        return oldestVersion;
    }

    /**
     * Returns the bytes that a {@link TableClient} sends for a request, for example for the generators of the test kit.
     *
     * @throws IllegalArgumentException if the request is of another schema, or holds a null
     */
    public Bytes encode(Request<?> request) {
        return forClients.handler(request).encode(request);
    }

    /**
     * Decodes a command of the log, for a listener or a subscriber. Returns empty for the commands of relays, imports and {@code tables put} or {@code delete}, and for
     * {@linkplain #decodeMessages batches of messages}.
     *
     * @throws IllegalArgumentException if it is malformed, or of a later version
     */
    public Optional<Request<?>> decode(Bytes command) {
        if (command.startsWith(Reserved.MARK)) {
            return Optional.empty();
        }
        TupleReader in = new TupleReader(command);
        return Optional.of(newest().command(in.string()).decode(in));
    }

    /**
     * Decodes the {@linkplain Writes#send messages} that a command of the log delivers, in order. They may include repeats, refused ones and
     * ones that must wait, none of which have an effect there.
     *
     * @throws IllegalArgumentException if one is malformed, or of a later version
     */
    public List<Request<?>> decodeMessages(Bytes command) {
        List<Request<?>> requests = new ArrayList<>();
        if (Messages.decode(command).orElse(null) instanceof Messages.Deliver batch) {
            batch.messages().forEach(message -> decode(message.request()).ifPresent(requests::add));
        }
        return List.copyOf(requests);
    }

    Declarations declared() {
        return declared;
    }

    /** Returns the first name of the request that has this name in any version. An unknown name is returned as it is. */
    String firstName(String request) {
        return firstNames.getOrDefault(request, request);
    }

    Layout layout(int version) {
        if (version < 1 || version > version()) {
            throw new IllegalStateException(
                    "the shard is at version " + version + " of " + name() + ", and this build ends at " + version());
        }
        return layouts.get(version - 1);
    }

    Layout newest() {
        return layout(version());
    }

    Layout forClients() {
        return forClients;
    }

    RowKeys rowKeys() {
        return rowKeys;
    }

    /** Collects the declarations, each for the version that was named last. A mistake causes an {@link IllegalArgumentException}. */
    public static final class Builder {
        private final String name;
        private final Set<Class<?>> permitted;
        private final Set<String> names = new HashSet<>();
        private final Map<Table<?, ?>, Integer> tables = new HashMap<>();
        private final Map<Index<?>, Integer> indexes = new HashMap<>();
        private final Map<Index<?>, Integer> dropped = new HashMap<>();
        private final Map<Outbox<?>, Integer> outboxes = new HashMap<>();
        private final List<Handler.Declaration<?, ?>> requests = new ArrayList<>();
        private final List<Declarations.BackfillFunction<?>> backfills = new ArrayList<>();
        private final List<Declarations.OutboxLimit> limits = new ArrayList<>();
        private final Map<String, Integer> options = new HashMap<>();
        private final PartChanges.Builder changes = new PartChanges.Builder();
        private Codecs codecs = Codecs.NEWEST;
        private int version = 1;
        private int oldestVersion = 1;
        private int importsSince = Integer.MAX_VALUE;

        private Builder(String name, Class<?> requests) {
            this.name = StoreKeys.checkedName(name);
            check(
                    requests.isSealed() && requests.isInterface() && Request.class.isAssignableFrom(requests),
                    requests.getSimpleName() + " must be a sealed interface that extends Request");
            this.permitted = permitted(requests).collect(Collectors.toSet());
        }

        private static Stream<Class<?>> permitted(Class<?> type) {
            return type.isSealed()
                    ? Arrays.stream(type.getPermittedSubclasses()).flatMap(Builder::permitted)
                    : Stream.of(type);
        }

        /** Begins the next version. The declarations that follow take effect when a shard is upgraded to it. */
        public Builder version(int next) {
            check(next == version + 1, "version " + next + " cannot follow version " + version);
            version = next;
            return this;
        }

        /**
         * Declares that the handlers have dropped the rules of all earlier versions. Do this only once {@code quorate status} lists nothing
         * that needs them, and keep their declarations. The default is 1.
         */
        public Builder oldestVersion(int oldest) {
            oldestVersion = oldest;
            return this;
        }

        public Builder table(Table<?, ?> table) {
            tables.put(named(table), version);
            changes.add(table, version);
            return this;
        }

        /** Adds an index of a table that was added before. */
        public Builder index(Index<?> index) {
            check(tables.containsKey(index.table), "add " + index.table + " before its " + index);
            check(!changes.hasDropped(index.table), index.table + " was dropped, and cannot get the " + index);
            indexes.put(named(index), version);
            return this;
        }

        /** Deletes an index that an earlier version has added. Its name cannot be used again. */
        public Builder dropIndex(Index<?> index) {
            check(
                    indexes.getOrDefault(index, version) < version && !dropped.containsKey(index),
                    "version " + (version - 1) + " has no " + index + " to drop");
            dropped.put(index, version);
            return this;
        }

        /** Adds an outbox for the events of handlers, or one for the {@linkplain Table#changes changes} of a table that was added before. */
        public Builder outbox(Outbox<?> outbox) {
            outbox.table.ifPresent(table -> {
                check(
                        tables.containsKey(table) && !changes.hasDropped(table),
                        "add " + table + " before its " + outbox);
                options.put(DeclaredOutboxes.optionOf(outbox.name(), table), version);
            });
            outboxes.put(named(outbox), version);
            changes.add(outbox, version);
            return this;
        }

        /**
         * Sets how much each shard keeps of an outbox from this version on. A command that emits to a full one is refused with {@link
         * Refusal#BACKLOG_FULL}. The defaults are ten million events and 4 GiB.
         */
        public Builder limitOutbox(Outbox<?> outbox, long maxEvents, long maxBytes) {
            check(outboxes.containsKey(outbox), "add " + outbox + " before its limit");
            named("the limit of " + outbox + " in version " + version);
            limits.add(new Declarations.OutboxLimit(outbox, version, new StoredOutbox.Limit(maxEvents, maxBytes)));
            options.put(limits.getLast().option(), version);
            return this;
        }

        /**
         * Names what this version adds to an existing type: the last fields of a record, constants of an enum, or records of a sealed
         * interface, by their simple names. A new request needs only its handler.
         *
         * <p>In older data, a new field is an empty {@code Optional}, collection, string or {@code Bytes}, zero, or false; a field of another
         * type must be an {@code Optional}. A client may send a new field with that value to a shard of the older version.
         */
        public Builder added(Class<?> type, String... members) {
            check(version > 1, "added(" + type.getSimpleName() + ", ...) must follow the version that adds it");
            codecs = codecs.added(version, type, members);
            return this;
        }

        /**
         * Renames a field, which has its new name in the class and in all other declarations. Rename a key's field in both the key and the row.
         * No row is rewritten, and clients of older builds keep working. JSON requests may have either name, while results and exports
         * have the name of the shard's version.
         */
        public Builder renameField(Class<? extends Record> type, String from, String to) {
            String field = type.getSimpleName() + "." + from;
            check(version > 1, "the rename of " + field + " must follow the version that renames it");
            codecs = codecs.renamed(version, type, PartChanges.checkedName(from, type.getSimpleName() + "." + to), to);
            return this;
        }

        /** Gives a table another name for operators and in refusals. Its constant keeps the first name, under which the rows are stored. */
        public Builder renameTable(Table<?, ?> table, String to) {
            changes.rename(table, StoreKeys.checkedName(to), version);
            named("table " + to);
            return this;
        }

        /** Declares the simple name that a request's class had before this version. Clients, timers and messages may still use that. */
        public Builder renameRequest(String from, Class<? extends Request<?>> type) {
            changes.rename(type, PartChanges.checkedName(from, type.getSimpleName()), version);
            named("request " + from);
            return this;
        }

        /**
         * Deletes a table's rows and indexes. The upgrade is refused while one of the rows has a timer. Keep the table's declarations, and
         * let handlers use it only at earlier versions.
         */
        public Builder dropTable(Table<?, ?> table) {
            outboxes.keySet().stream()
                    .filter(outbox -> outbox.table.equals(Optional.of(table)))
                    .forEach(outbox -> check(changes.hasDropped(outbox), "drop " + outbox + " before its " + table));
            changes.drop(table, version);
            indexes.keySet().stream()
                    .filter(index -> index.table == table)
                    .forEach(index -> dropped.putIfAbsent(index, version));
            return this;
        }

        /** Ends the emitting of events. Unless they are a table's changes, the upgrade is refused while some are pending. Relays still get the rest. */
        public Builder dropOutbox(Outbox<?> outbox) {
            changes.drop(outbox, version);
            return this;
        }

        /**
         * Ends a command, a timer or a message: no client or handler can send or schedule it. The upgrade is refused while the shard has such a timer, or
         * such a pending or refused message. Keep the handler, which still runs for a message from a shard at an earlier version.
         */
        public Builder dropCommand(Class<? extends Request<?>> type) {
            check(
                    requests.stream()
                            .noneMatch(it -> it.type() == type && it.kind().isQuery()),
                    type.getSimpleName() + " is a query; just delete it");
            changes.drop(type, version);
            return this;
        }

        /**
         * Applies a function once to each row that a shard has stored before this version, as to compute a field that it adds. The shard does
         * that in steps after the upgrade, and until then at each read, so no request or export sees a row without it. Rows that are written or
         * imported at this version are left as they are. Keep the function in all later builds.
         *
         * <p>It must depend only on its row, and keep the key and the fields of older indexes; to change those fields, replace the index in this
         * version. Otherwise, or if it throws, the replica halts until a build corrects it. {@code quorate status} looks for such a row
         * before the upgrade.
         *
         * <p>The steps also store what the row's constructor changes, so {@code row -> row} is enough after that has gained a rule. A row
         * moves to its new key if that is free and in the same shard, and the schema has no timers.
         */
        public <R extends Record> Builder backfill(Table<?, R> table, UnaryOperator<R> function) {
            check(
                    tables.getOrDefault(table, version) < version && !changes.hasDropped(table),
                    "version " + (version - 1) + " has no " + table + " to backfill");
            Declarations.BackfillFunction<R> backfill =
                    new Declarations.BackfillFunction<>(table, version, Objects.requireNonNull(function, "function"));
            options.put(named(backfill.option()), version);
            backfills.add(backfill);
            return this;
        }

        /**
         * Lets {@code quorate tables import} insert rows whose keys are absent, for anyone who may write to the shard. An import runs the
         * rows' constructors and maintains the indexes, but runs no handler, and creates no timers, and no events except {@linkplain Table#changes changes}.
         */
        public Builder allowImports() {
            importsSince = Math.min(importsSince, version);
            return this;
        }

        /**
         * Makes a handler's exception a {@link Refusal} below feature level 13 too, where it would halt the replica. A new schema does not need
         * this. One that has run with it must keep it, because its shards have stored the declaration.
         */
        public Builder refuseOnException() {
            options.putIfAbsent(Catalog.REFUSE_ON_EXCEPTION, version);
            return this;
        }

        /**
         * Gives the library's refusals of commands their {@linkplain Refusal#code codes} below feature level 13 too. A new schema does not need
         * this. One that has run with it must keep it, because its shards have stored the declaration.
         */
        public Builder refusalCodes() {
            options.putIfAbsent(Catalog.REFUSAL_CODES, version);
            return this;
        }

        /** Adds a request that changes rows. See {@link Writes} for what its handler may do. */
        public <R, Q extends Record & Request<R>> Builder command(Class<Q> type, BiFunction<Q, Writes, R> handler) {
            return writer(type, Kind.COMMAND, handler);
        }

        /** Adds a command that only a {@linkplain Writes#schedule timer} sends, and no client. If its handler refuses it, it is not repeated. */
        public <R, Q extends Record & Request<R>> Builder timer(Class<Q> type, BiFunction<Q, Writes, R> handler) {
            return writer(type, Kind.TIMER, handler);
        }

        /** Adds a command that only a handler {@linkplain Writes#send sends}, and no client. Its result is dropped. */
        public <R, Q extends Record & Request<R>> Builder message(Class<Q> type, BiFunction<Q, Writes, R> handler) {
            return writer(type, Kind.MESSAGE, handler);
        }

        /** Adds a request that only reads, and goes to the shard of its routing key. Many threads call the handler at once. */
        public <R, Q extends Record & Request<R>> Builder query(Class<Q> type, BiFunction<Q, Reads, R> handler) {
            return request(type, Kind.QUERY, handler, Optional.empty());
        }

        /**
         * Adds a query that has no routing key. The client sends it to all shards of its route, and each row is seen by exactly one of them,
         * even during a split. The shards answer at slightly different moments. If one refuses the query, the whole of it is refused.
         *
         * @param merge joins two answers in the client, as {@code Long::sum} and {@link Page#merge Page::merge} do
         */
        public <R, Q extends Record & Request<R>> Builder queryAll(
                Class<Q> type, BiFunction<Q, Reads, R> handler, BinaryOperator<R> merge) {
            return request(type, Kind.QUERY_ALL, handler, Optional.of(merge));
        }

        private <Q, R> Builder writer(Class<Q> type, Kind kind, BiFunction<Q, Writes, R> handler) {
            Objects.requireNonNull(handler, "handler");
            return request(type, kind, (request, state) -> handler.apply(request, (Writes) state), Optional.empty());
        }

        private <Q, R> Builder request(
                Class<Q> type, Kind kind, BiFunction<Q, Reads, R> handler, Optional<BinaryOperator<R>> merge) {
            check(permitted.contains(type), type.getSimpleName() + " does not implement the schema's sealed interface");
            named("request " + type.getSimpleName());
            changes.add(type, version);
            requests.add(
                    new Handler.Declaration<>(type, kind, version, Objects.requireNonNull(handler, "handler"), merge));
            return this;
        }

        private <T> T named(T part) {
            check(names.add(part.toString()), part + " is declared twice" + changes.adviceOnReuse());
            return part;
        }

        /** @throws IllegalArgumentException if a request has no handler, or a type cannot be stored */
        public Schema build() {
            List<String> unhandled = permitted.stream()
                    .filter(type -> requests.stream().noneMatch(request -> request.type() == type))
                    .map(Class::getSimpleName)
                    .sorted()
                    .toList();
            check(unhandled.isEmpty(), "the requests " + unhandled + " have no handler");
            check(
                    oldestVersion >= 1 && oldestVersion <= version,
                    "the oldest version is " + oldestVersion + ", and must be from 1 to " + version);
            codecs.checkRenames();
            Declarations declared = new Declarations(
                    name,
                    codecs,
                    Map.copyOf(tables),
                    Map.copyOf(indexes),
                    Map.copyOf(dropped),
                    Map.copyOf(outboxes),
                    List.copyOf(requests),
                    importsSince,
                    List.copyOf(backfills),
                    List.copyOf(limits),
                    Map.copyOf(options),
                    changes.build());
            return new Schema(declared, oldestVersion, version);
        }

        private static void check(boolean condition, String problem) {
            if (!condition) {
                throw new IllegalArgumentException(problem);
            }
        }
    }
}
