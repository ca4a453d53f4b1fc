package io.quorate.tables.calls;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows an operator the messages of some shards, and settles those that were refused. Its methods block. */
public final class MessageAdmin {

    /** The undelivered messages of all shards, and the refused ones. */
    public record Summary(long pending, long oldestAgeSeconds, long refused) {}

    /**
     * A message that its handler has refused.
     *
     * @param id its routing key, a slash, and the revision of the refusal
     * @param request as JSON
     */
    public record Refused(
            String id, Instant time, String request, String reason, Optional<String> code, KeptRows.Ref row)
            implements KeptRows.Item {}

    private final TableShards shards;
    private final Catalog catalog;

    public MessageAdmin(TableShards shards, Catalog catalog) {
        this.shards = shards;
        this.catalog = catalog;
    }

    /** Returns empty if no shard uses messages. */
    public Optional<Summary> summary(Instant now) {
        Collection<MessageCounts> all = shards.queryAll(
                        new Messages.Count().encode(), Messages.Count.ANSWER::decode, Map.of())
                .values();
        return Optional.of(new Summary(
                        all.stream().mapToLong(MessageCounts::pending).sum(),
                        all.stream()
                                .mapToLong(it -> it.ageSeconds(now.toEpochMilli()))
                                .max()
                                .orElse(0),
                        all.stream().mapToLong(MessageCounts::refused).sum()))
                .filter(any -> all.stream().anyMatch(MessageCounts::inUse));
    }

    public KeptRows<Refused> refused() {
        return new KeptRows<>(shards, new KeptRows.Kind<>() {
            @Override
            public Bytes read(Optional<Bytes> after) {
                return new Messages.ReadRefused(after).encode();
            }

            @Override
            public Refused describe(RawRow row) {
                return refusedOf(row);
            }

            @Override
            public Bytes resolve(List<Bytes> keys, boolean sendAgain) {
                return new Messages.Resolve(keys, sendAgain).encode();
            }

            @Override
            public long found(Bytes answer) {
                return Messages.Resolve.ANSWER.decode(answer);
            }
        });
    }

    private Refused refusedOf(RawRow row) {
        Messages.Refused kept = Messages.Refused.CODEC.decode(row.row());
        TupleReader id = new TupleReader(row.key());
        String request;
        try {
            request = LoggedCommands.command(catalog, kept.request());
        } catch (CodecException ofLaterVersion) {
            request = "null";
        }
        return new Refused(
                id.string() + "/" + id.integer(),
                Instant.ofEpochMilli(kept.atMillis()),
                request,
                kept.reason(),
                kept.code(),
                KeptRows.Ref.of(row));
    }
}
