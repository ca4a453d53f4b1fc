package io.quorate.tables.calls;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.rows.CallJson;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.LossStep;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadLost;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows an operator the messages that were not applied exactly once because a shard went back, and deletes such lists. Its methods block. */
public final class LostMessages {
    /**
     * One loss.
     *
     * @param shards those that store it; after a split, both halves do
     * @param loss as the first of them stores it
     */
    public record Found(List<ShardId> shards, Loss loss) {
        /** Returns the id under which the cluster reports it. */
        public String id() {
            return MessageSender.lossId(loss.id());
        }

        public String sender() {
            return loss.sender().isEmpty() ? shards.get(0).value() : loss.sender();
        }

        public String receiver() {
            return loss.receiver().isEmpty() ? shards.get(0).value() : loss.receiver();
        }

        public String summary() {
            return loss.summary(shards.get(0).value());
        }
    }

    /**
     * One message of a loss.
     *
     * @param fields as JSON
     */
    public record Lost(String command, String fields, Instant sent) {}

    private final TableShards shards;
    private final Catalog catalog;

    public LostMessages(TableShards shards, Catalog catalog) {
        this.shards = shards;
        this.catalog = catalog;
    }

    /** Returns the losses whose lists are complete, the oldest first. */
    public List<Found> losses() {
        Map<ShardId, MessageLedger> ledgers = shards.queryAll(MessageLedger.query(), MessageLedger::decode, Map.of());
        Map<UUID, Found> found = new LinkedHashMap<>();
        ledgers.forEach((shard, ledger) -> ledger.losses().stream()
                .filter(loss -> loss.search().isEmpty())
                .forEach(loss -> found.merge(
                        loss.id(),
                        new Found(List.of(shard), loss),
                        (first, other) -> new Found(
                                Stream.concat(first.shards().stream(), Stream.of(shard))
                                        .toList(),
                                first.loss()))));
        return found.values().stream()
                .sorted(Comparator.comparingLong(it -> it.loss().foundMillis()))
                .toList();
    }

    /** Visits the messages of a loss page by page, in the order of their sending. */
    public void scan(Found found, Function<ShardId, ShardClient> clients, Consumer<List<Lost>> visitor) {
        ShardClient shard = clients.apply(found.shards().get(0));
        Optional<Bytes> after = Optional.empty();
        do {
            RawPage page = RawPage.CODEC.decode(
                    shard.queryAndWait(new ReadLost(found.loss().id(), after).encode())
                            .value());
            visitor.accept(page.rows().stream()
                    .map(row -> describe(Message.CODEC.decode(row.row())))
                    .toList());
            after = page.next();
        } while (after.isPresent());
    }

    private Lost describe(Message message) {
        TupleReader in = new TupleReader(message.request());
        String name = in.string();
        Optional<Catalog.CommandInfo> known = catalog.commands().stream()
                .filter(command -> command.loggedName().equals(name))
                .findAny();
        String fields = known.map(command -> fields(command, in.rest())).orElse("null");
        return new Lost(
                known.map(Catalog.CommandInfo::name).orElse(name), fields, Instant.ofEpochMilli(message.sentMillis()));
    }

    private static String fields(Catalog.CommandInfo command, Bytes encoded) {
        try {
            return CallJson.exactly(command.request(), encoded);
        } catch (CodecException ofLaterVersion) {
            return "null";
        }
    }

    /** Deletes a loss with its list. It can be repeated. */
    public List<AppendOutcome> discard(Found found, Function<ShardId, ShardClient> clients) {
        Bytes command = new AdvanceLoss(found.loss().id(), LossStep.DISCARD).encode();
        return found.shards().stream()
                .map(shard -> clients.apply(shard).appendAndWait(command))
                .toList();
    }
}
