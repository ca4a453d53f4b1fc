package io.quorate.tables.calls;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/**
 * Writes the commands in a shard's log as JSON, as in {@code {"Release":{"lock":"printer","token":"3"}}}. It blocks, and is not thread-safe.
 */
public final class LoggedCommands {
    /** Begins the names of the library's commands. No record's name has a dot. */
    private static final String LIBRARY = "quorate.";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Shape RESERVED = Codecs.NEWEST.of(Reserved.class).shape();
    private static final Shape OUTBOXES =
            Codecs.NEWEST.of(OutboxRequests.Request.class).shape();
    private static final Shape MESSAGES =
            Codecs.NEWEST.of(Messages.Request.class).shape();

    private final Supplier<Optional<ShardClient>> shard;
    private Optional<Catalog> catalog = Optional.empty();
    private boolean mayRead = true;
    private boolean foreign;

    /** @param shard is asked for its catalog, but only once an entry looks like the command of a table application. Empty if it has none */
    public LoggedCommands(Supplier<Optional<ShardClient>> shard) {
        this.shard = shard;
    }

    /** Says that the next entries may be newer than the catalog, which is then read again if one does not fit it. */
    public void mayBeOutdated() {
        mayRead = true;
    }

    /** Returns empty if the entry is no command of a table application, or the catalog cannot be read. */
    public Optional<String> json(Bytes entry) {
        if (foreign || !entry.startsWith(Reserved.MARK) && name(entry).isEmpty()) {
            return Optional.empty();
        }
        Optional<String> json = catalog.flatMap(known -> json(known, entry));
        if (json.isPresent() || !mayRead) {
            return json;
        }
        mayRead = false;
        try {
            catalog = shard.get().map(TableService::catalog).map(TableService::await);
            foreign = catalog.isEmpty();
        } catch (IllegalArgumentException noTables) {
            foreign = true;
        } catch (ReadUnavailableException unavailable) {
            return Optional.empty();
        }
        return catalog.flatMap(known -> json(known, entry));
    }

    private static Optional<String> name(Bytes entry) {
        try {
            return Optional.of(new TupleReader(entry).string());
        } catch (CodecException noTuple) {
            return Optional.empty();
        }
    }

    private static Optional<String> json(Catalog catalog, Bytes entry) {
        try {
            return Optional.of(entry.startsWith(Reserved.MARK) ? reserved(catalog, entry) : command(catalog, entry));
        } catch (CodecException unknown) {
            return Optional.empty();
        }
    }

    /** @throws CodecException if the catalog has no such command */
    static String command(Catalog catalog, Bytes command) {
        TupleReader in = OmittedFields.readerOf(command);
        Catalog.CommandInfo info = find(catalog.commands(), Catalog.CommandInfo::loggedName, in.string());
        return named(info.name(), info.request(), in.rest());
    }

    private static String reserved(Catalog catalog, Bytes entry) {
        Optional<Messages.Request> ofMessages = Messages.decode(entry);
        if (ofMessages.orElse(null) instanceof Messages.Deliver batch) {
            ObjectNode json = JSON.objectNode();
            ArrayNode messages = json.putObject(LIBRARY + "Deliver").putArray("messages");
            batch.messages()
                    .forEach(message -> messages.addRawValue(new RawValue(command(catalog, message.request()))));
            return json.toString();
        } else if (ofMessages.isPresent()) {
            return generic(MESSAGES, Messages.START, entry);
        } else if (OutboxRequests.isOne(entry)) {
            return generic(OUTBOXES, OutboxRequests.startOf(entry), entry);
        } else if (entry.startsWith(Correction.START)) {
            return correction(catalog, Correction.decode(entry).orElseThrow());
        } else if (Reserved.decode(entry) instanceof Reserved.Insert insert) {
            Catalog.TableInfo table = find(catalog.tables(), Catalog.TableInfo::storedName, insert.table());
            ObjectNode json = JSON.objectNode();
            ArrayNode rows = json.putObject(LIBRARY + "Insert")
                    .put("table", table.name())
                    .putArray("rows");
            insert.rows().forEach(row -> rows.addRawValue(new RawValue(CallJson.exactly(table.row(), row))));
            return json.toString();
        }
        return generic(RESERVED, Reserved.MARK, entry);
    }

    private static String correction(Catalog catalog, Correction correction) {
        Catalog.TableInfo table = find(catalog.tables(), Catalog.TableInfo::storedName, correction.table());
        ObjectNode json = JSON.objectNode();
        ObjectNode fields = json.putObject(LIBRARY + (correction.row().isPresent() ? "Put" : "Delete"))
                .put("table", table.name())
                .putRawValue("key", new RawValue(CallJson.exactly(table.key(), correction.key())));
        correction.row().ifPresent(row -> fields.putRawValue("row", new RawValue(CallJson.exactly(table.row(), row))));
        return json.toString();
    }

    private static String generic(Shape commands, Bytes start, Bytes entry) {
        TupleReader in = new TupleReader(entry.slice(start.length(), entry.length() - start.length()));
        String name = in.string();
        Shape shape =
                find(((Shape.OneOf) commands).cases(), Shape.Field::name, name).shape();
        return named(LIBRARY + name, shape, in.rest());
    }

    private static <T> T find(List<T> parts, Function<T, String> nameOf, String name) {
        return parts.stream()
                .filter(part -> nameOf.apply(part).equals(name))
                .findAny()
                .orElseThrow(() -> new CodecException("there is no " + CodecException.quote(name)));
    }

    private static String named(String name, Shape shape, Bytes tuple) {
        return JSON.objectNode()
                .putRawValue(name, new RawValue(CallJson.exactly(shape, tuple)))
                .toString();
    }
}
