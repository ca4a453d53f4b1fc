package io.quorate.tables.calls;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Shows an operator the messages of some shards, and settles those that were refused. Its methods block. */
public final class MessageAdmin {
    private static final int KEYS_PER_COMMAND = 256;

    /** The undelivered messages of all shards, and the refused ones. */
    public record Summary(long pending, long oldestAgeSeconds, long refused) {}

    /**
     * A message that its handler has refused.
     *
     * @param id its routing key, a slash, and the revision of the refusal
     * @param request as JSON
     * @param row names it to {@link #settle}
     */
    public record Refused(String id, Instant time, String request, String reason, Optional<String> code, Bytes row) {}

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

    /** Visits the refused messages by routing key, and those of one key in the order of their refusal, until the visitor returns false. */
    public void scanRefused(Predicate<Refused> visitor) {
        Optional<Bytes> after = Optional.empty();
        do {
            Collection<RawPage> pages = pagesAfter(after);
            Optional<Bytes> end =
                    pages.stream().flatMap(page -> page.next().stream()).min(Comparator.naturalOrder());
            List<RawRow> rows = pages.stream()
                    .flatMap(page -> page.rows().stream())
                    .filter(row -> end.isEmpty() || row.key().compareTo(end.get()) <= 0)
                    .sorted(Comparator.comparing(RawRow::key))
                    .toList();
            after = rows.stream().allMatch(row -> visitor.test(describe(row))) ? end : Optional.empty();
        } while (after.isPresent());
    }

    private Collection<RawPage> pagesAfter(Optional<Bytes> after) {
        return shards.queryAll(new Messages.ReadRefused(after).encode(), RawPage.CODEC::decode, Map.of())
                .values();
    }

    private Refused describe(RawRow row) {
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
                row.key().compact());
    }

    /**
     * Deletes refused messages, and may send them again as new ones. It can be repeated.
     *
     * @param committed throws unless an outcome is a success
     * @return the number of messages that were still there
     */
    public long settle(
            List<Bytes> rows, boolean sendAgain, Function<AppendOutcome, AppendOutcome.Committed> committed) {
        Map<Optional<ShardId>, List<Bytes>> byShard = new LinkedHashMap<>();
        rows.forEach(row -> byShard.computeIfAbsent(shards.shardOf(RoutingKeys.of(row, 0)), shard -> new ArrayList<>())
                .add(row));
        long settled = 0;
        for (List<Bytes> own : byShard.values()) {
            for (int from = 0; from < own.size(); from += KEYS_PER_COMMAND) {
                List<Bytes> part = own.subList(from, Math.min(own.size(), from + KEYS_PER_COMMAND));
                List<Bytes> keys =
                        part.stream().map(row -> RoutingKeys.of(row, 0)).toList();
                AppendOutcome outcome = shards.append(keys, new Messages.Resolve(part, sendAgain).encode())
                        .join();
                settled += Messages.Resolve.ANSWER.decode(
                        committed.apply(outcome).result().value());
            }
        }
        return settled;
    }
}
