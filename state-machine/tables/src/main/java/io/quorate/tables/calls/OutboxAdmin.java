package io.quorate.tables.calls;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.StoredEvent;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Gives an operator the set-aside events of one outbox, and resets the capture of a table. Its methods block. */
public final class OutboxAdmin {
    /**
     * An event that has failed too often.
     *
     * @param id the one that consumers have seen
     * @param value as JSON, which is {@code null} if the event is too large to be read
     * @param reason a consumer's text, which may hold any character and quote stored values
     */
    public record SetAside(String id, Instant time, int attempts, String value, String reason, KeptRows.Ref row)
            implements KeptRows.Item {}

    private final TableShards shards;
    private final Catalog.OutboxInfo outbox;

    /** @throws CallException if the catalog has no such outbox */
    public OutboxAdmin(TableShards shards, Catalog catalog, String name) {
        this.shards = shards;
        this.outbox = catalog.outboxes().stream()
                .filter(it -> it.name().equals(name))
                .findAny()
                .orElseThrow(() -> new CallException(
                        CallException.Reason.UNKNOWN_REQUEST,
                        "there is no outbox " + CodecException.quote(name) + "; the outboxes are "
                                + catalog.outboxes().stream()
                                        .map(Catalog.OutboxInfo::name)
                                        .toList()));
    }

    public KeptRows<SetAside> setAside() {
        return new KeptRows<>(shards, new Events());
    }

    /**
     * Deletes all events of a captured table, and tells its consumer to begin again. It can be repeated.
     *
     * @throws io.quorate.statemachine.client.TypedShard.NoResultException if a shard has not confirmed that
     */
    public static void reset(ShardSet route, String outbox) {
        TableService.await(
                route.readAll(shard -> LeaseCommands.appendToEach(shard, new OutboxRequests.Reset(outbox).encode())));
    }

    /** Does the same in one shard. */
    public static void reset(ShardClient shard, String outbox) {
        TableService.await(LeaseCommands.append(shard, new OutboxRequests.Reset(outbox).encode()));
    }

    private final class Events implements KeptRows.Kind<SetAside> {
        @Override
        public Bytes read(Optional<Bytes> after) {
            return new OutboxRequests.ReadSetAside(outbox.name(), after).encode();
        }

        @Override
        public SetAside describe(RawRow row) {
            OutboxRequests.SetAside kept = OutboxRequests.SetAside.CODEC.decode(row.row());
            StoredEvent stored = StoredEvent.decode(kept.stored());
            boolean tooLarge = kept.stored().isEmpty();
            return new SetAside(
                    stored.id(EventKey.decode(row.key())),
                    Instant.ofEpochMilli(kept.atMillis()),
                    kept.attempts(),
                    tooLarge ? "null" : json(stored.value()),
                    kept.reason(),
                    tooLarge ? new KeptRows.Ref(row.key().compact(), Integer.MAX_VALUE) : KeptRows.Ref.of(row));
        }

        private String json(Bytes value) {
            try {
                return CallJson.value(outbox.event(), value);
            } catch (CodecException ofLaterVersion) {
                return "null";
            }
        }

        @Override
        public Bytes resolve(List<Bytes> keys, boolean sendAgain) {
            return new OutboxRequests.Resolve(
                            outbox.name(), keys.stream().map(EventKey::decode).toList(), sendAgain)
                    .encode();
        }

        @Override
        public long found(Bytes answer) {
            return OutboxRequests.Resolve.ANSWER.decode(answer);
        }
    }
}
