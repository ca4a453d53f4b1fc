package io.quorate.tables;

import io.quorate.statemachine.access.Permission;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Says which permission opens a request. It reads a request as {@link TableApplication} does when it runs it, and gives no permission for a
 * reserved request that is not named here. Each method throws {@link IllegalArgumentException} for malformed bytes. Pure.
 */
final class RequestPermissions {
    /** Is answered as {@link Reserved.Describe} is, but without the unready indexes, whose duplicates are values of rows. */
    static final Bytes CATALOG =
            new TupleWriter().raw(Reserved.MARK).string("CatalogQuery").toBytes();

    /** Goes before the {@link CallQuery} of a limited caller, whose merge must take no page that it has made up. */
    static final Bytes UNTRUSTED = startOf("Untrusted");

    private static final Bytes ACKNOWLEDGE = startOf("Acknowledge");
    private static final Bytes READ_EVENTS = startOf("ReadEvents");

    private RequestPermissions() {}

    private static Bytes startOf(String reserved) {
        return new TupleWriter().raw(Reserved.MARK).string(reserved).toBytes();
    }

    static Optional<Permission> ofCommand(Bytes command) {
        if (!command.startsWith(Reserved.MARK)) {
            return Optional.of(Permission.command(new TupleReader(command).string()));
        } else if (OutboxRequests.isOne(command)) {
            return ofOutbox(command);
        }
        return command.startsWith(ACKNOWLEDGE) && Reserved.decode(command) instanceof Reserved.Acknowledge done
                ? Optional.of(Permission.outbox(done.outbox()))
                : Optional.empty();
    }

    static Optional<Permission> ofQuery(Schema schema, Bytes query) {
        Bytes plain = ShapedQuery.decode(query).map(ShapedQuery::query).orElse(query);
        if (!plain.startsWith(Reserved.MARK)) {
            return Optional.of(Permission.query(new TupleReader(plain).string()));
        } else if (query.equals(CheckedCommands.DESCRIBE)) {
            return Optional.of(Permission.DESCRIPTION);
        } else if (OutboxRequests.isOne(query)) {
            return ofOutbox(query);
        } else if (query.startsWith(CallQuery.START)) {
            return ofQuestion(schema, CallQuery.decode(query).question());
        }
        return query.startsWith(READ_EVENTS) && Reserved.decode(query) instanceof Reserved.ReadEvents read
                ? Optional.of(Permission.outbox(read.outbox()))
                : Optional.empty();
    }

    private static Optional<Permission> ofOutbox(Bytes request) {
        return Optional.of(OutboxRequests.decode(request))
                .filter(decoded -> !(decoded instanceof OutboxRequests.OfOperator))
                .map(decoded -> Permission.outbox(decoded.outbox()));
    }

    private static Optional<Permission> ofQuestion(Schema schema, CallQuery.Question question) {
        if (question instanceof CallQuery.Prepare prepare) {
            String name = schema.firstName(prepare.name());
            return Optional.of(
                    schema.newest().findCommand(name).isPresent() ? Permission.command(name) : Permission.query(name));
        } else if (question instanceof CallQuery.Merge merge) {
            return Optional.of(Permission.query(schema.firstName(merge.name())));
        }
        return question instanceof CallQuery.Describe ? Optional.of(Permission.DESCRIPTION) : Optional.empty();
    }

    static Bytes forLimitedCaller(Bytes query) {
        if (query.startsWith(CallQuery.START)) {
            return StoreKeys.join(UNTRUSTED, query);
        }
        return query.equals(CheckedCommands.DESCRIBE) ? CATALOG : query;
    }

    static Bytes refusalForLimitedCaller(Bytes refusal, UnaryOperator<String> shown) {
        RefusalText text = RefusalText.decode(refusal.utf8());
        return text.withValuesMarked()
                .map(marked -> Bytes.utf8(new RefusalText(shown.apply(marked), text.code()).encode()))
                .orElse(refusal);
    }

    /** Answers {@link #CATALOG}. */
    static Bytes catalog(Layout layout, StateView view) {
        return Reserved.Description.CODEC.encode(layout.catalogs().describe(List.of(), view));
    }
}
