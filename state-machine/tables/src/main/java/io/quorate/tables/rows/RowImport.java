package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.rows.RowsException.Reason;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Inserted;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * One import. It divides a window of rows among their shards, and parses the next window while they apply it. A window is finished before
 * the next is sent, so of two lines with one key the first wins. One thread runs it.
 */
final class RowImport {
    private static final int WINDOW_ROWS = 2000;
    private static final int WINDOW_BYTES = 480 << 10;
    private static final int MIN_PART_BYTES = 256;

    /** A window is sent again after each split that overtakes it. */
    private static final int MAX_ATTEMPTS = 5;

    private record Line(long number, Bytes routingKey, Bytes row) {}

    /** @param partBytes the size of the parts in which its only row was sent, and otherwise that of a window */
    private record Batch(List<Line> lines, CompletableFuture<AppendOutcome> outcome, int partBytes) {}

    private record Stop(long line, Reason reason, String cause) {}

    private final TableShards shards;
    private final TableInfo table;
    private final Shape firstNames;
    private final int routingField;
    private final boolean places;
    private final LongConsumer progress;
    private final List<Stop> stops = new ArrayList<>();
    private List<Batch> sent = List.of();
    private long inserted;
    private long present;

    /**
     * @param firstNames the row's shape before any rename of a field, which an older export has
     * @param places whether there are several shards to choose from
     */
    RowImport(TableShards shards, TableInfo table, Shape firstNames, boolean places, LongConsumer progress) {
        this.firstNames = firstNames;
        this.places = places;
        this.shards = shards;
        this.table = table;
        this.routingField = Rows.rowFields(table).stream()
                .map(Shape.Field::name)
                .toList()
                .indexOf(Rows.keyFields(table).get(0).name());
        this.progress = progress;
    }

    Rows.Imported run(TextInput input) throws IOException {
        List<Line> window = new ArrayList<>();
        long windowBytes = 0;
        Optional<Stop> unreadable = Optional.empty();
        while (true) {
            Line line;
            try {
                Optional<String> text = input.next();
                if (text.isEmpty()) {
                    break;
                } else if (text.get().isBlank()) {
                    continue;
                }
                line = parse(input.number(), text.get());
            } catch (CodecException | TextInput.BadLineException e) {
                unreadable = Optional.of(new Stop(input.number(), Reason.BAD_INPUT, e.getMessage()));
                break;
            }
            if (window.size() == WINDOW_ROWS || windowBytes + line.row().length() > WINDOW_BYTES) {
                replaceSent(window);
                window.clear();
                windowBytes = 0;
            }
            window.add(line);
            windowBytes += line.row().length();
        }
        replaceSent(window);
        unreadable.ifPresent(stops::add);
        finish();
        return new Rows.Imported(inserted, present);
    }

    private Line parse(long number, String text) {
        List<Bytes> elements = elements(text);
        TupleWriter row = new TupleWriter();
        elements.forEach(row::raw);
        return new Line(number, RoutingKeys.of(elements.get(routingField), 0), row.toBytes());
    }

    private List<Bytes> elements(String text) {
        try {
            return JsonToTuple.row((Shape.RecordOf) table.row(), text);
        } catch (CodecException withPresentNames) {
            try {
                return JsonToTuple.row((Shape.RecordOf) firstNames, text);
            } catch (CodecException withFirstNames) {
                throw withFirstNames.isInField() && !withPresentNames.isInField() ? withFirstNames : withPresentNames;
            }
        }
    }

    private void replaceSent(List<Line> window) {
        List<Line> placed = places && !window.isEmpty() ? place(window) : window;
        finish();
        sent = send(placed);
    }

    /** A row's constructor may change its routing key, and only the nodes have that code. */
    private List<Line> place(List<Line> window) {
        List<Line> lines = new ArrayList<>(window);
        Bytes query = new Reserved.Place(
                        table.storedName(), lines.stream().map(Line::row).toList())
                .encode();
        try {
            shards.narrow(lines.get(0).routingKey())
                    .queryAll(query, Reserved.Placed.CODEC::decode, Map.of())
                    .values()
                    .forEach(answer -> answer.routingKeys()
                            .forEach((i, key) -> lines.set(
                                    i,
                                    new Line(
                                            lines.get(i).number(),
                                            key,
                                            lines.get(i).row()))));
        } catch (IllegalArgumentException nodeOfEarlierRelease) {
            return lines;
        } catch (ReadUnavailableException e) {
            if (e.reason() == RejectReason.TOO_LARGE && lines.size() > 1) {
                int middle = lines.size() / 2;
                return Stream.concat(
                                place(lines.subList(0, middle)).stream(),
                                place(lines.subList(middle, lines.size())).stream())
                        .toList();
            } else if (e.reason().retryable() || e.reason() == RejectReason.DEADLINE) {
                stops.add(new Stop(
                        lines.get(0).number(), Reason.FAILED, "the batch that begins here failed: " + e.getMessage()));
            }
        }
        return lines;
    }

    private List<Batch> send(List<Line> lines) {
        Map<ShardId, List<Line>> byShard = new LinkedHashMap<>();
        for (Line line : lines) {
            Optional<ShardId> shard = shards.shardOf(line.routingKey());
            if (shard.isEmpty()) {
                stops.add(new Stop(line.number(), Reason.BAD_INPUT, "the route sends the row's key to no shard"));
                break;
            }
            byShard.computeIfAbsent(shard.get(), id -> new ArrayList<>()).add(line);
        }
        List<Batch> batches = new ArrayList<>();
        for (List<Line> batch : byShard.values()) {
            Bytes command = new Reserved.Insert(
                            table.storedName(), batch.stream().map(Line::row).toList())
                    .encode();
            batches.add(new Batch(
                    batch, shards.append(batch.stream().map(Line::routingKey).toList(), command), WINDOW_BYTES));
        }
        return batches;
    }

    /** Waits for the window that was sent, and throws if any line so far has failed. */
    private void finish() {
        for (int attempt = 1; !sent.isEmpty(); attempt++) {
            List<Line> misrouted = new ArrayList<>();
            sent.forEach(batch -> misrouted.addAll(settle(batch)));
            misrouted.sort(Comparator.comparingLong(Line::number));
            if (attempt == MAX_ATTEMPTS && !misrouted.isEmpty()) {
                String cause =
                        "the row belongs to another shard; import through the route, and check that it is up to date";
                stops.add(new Stop(misrouted.get(0).number(), Reason.FAILED, cause));
                break;
            }
            sent = send(misrouted);
        }
        progress.accept(inserted + present);
        Optional<Stop> first = stops.stream().min(Comparator.comparingLong(Stop::line));
        if (first.isPresent()) {
            throw new RowsException(
                    first.get().reason(),
                    "line " + first.get().line() + ": " + first.get().cause() + "; the import stopped there (inserted "
                            + inserted + ", already present " + present + "), and can be repeated");
        }
    }

    /** A node's limit for a command can be below the size of a window. */
    private List<Line> settleInHalves(List<Line> lines) {
        List<Line> misrouted = new ArrayList<>();
        int middle = lines.size() / 2;
        for (List<Line> half : List.of(lines.subList(0, middle), lines.subList(middle, lines.size()))) {
            send(half).forEach(batch -> misrouted.addAll(settle(batch)));
        }
        return misrouted;
    }

    /** Sends a row that exceeds a command. The batch has the outcome of its last part, or of the first that has failed. */
    private Batch sendInParts(Line line, int partBytes) {
        Bytes row = line.row();
        UUID id = Reserved.InsertPart.idOf(row);
        for (int from = 0; ; from += partBytes) {
            boolean last = row.length() - from <= partBytes;
            Bytes part = row.slice(from, last ? row.length() - from : partBytes);
            CompletableFuture<AppendOutcome> outcome = shards.append(
                    List.of(line.routingKey()),
                    new Reserved.InsertPart(table.storedName(), id, from / partBytes, part, last).encode());
            if (last
                    || !(outcome.join() instanceof AppendOutcome.Committed done)
                    || done.result().refused()) {
                return new Batch(List.of(line), outcome, partBytes);
            }
        }
    }

    /** Counts the outcome of a batch, and returns the lines that belong to another shard. */
    private List<Line> settle(Batch batch) {
        AppendOutcome outcome = batch.outcome().join();
        List<Line> lines = batch.lines();
        String cause;
        if (outcome instanceof AppendOutcome.Committed committed) {
            if (!committed.result().refused()) {
                Inserted result = Inserted.CODEC.decode(committed.result().value());
                inserted += result.inserted();
                present += result.present();
                if (!committed.missing().isEmpty()) {
                    cause = "the batch that begins here is committed, but not yet on " + committed.missing();
                    stops.add(new Stop(lines.get(0).number(), Reason.UNCONFIRMED, cause));
                }
                result.problem()
                        .ifPresent(bad -> stops.add(
                                new Stop(lines.get(bad.position()).number(), Reason.BAD_INPUT, bad.reason())));
                return result.foreign().stream().map(lines::get).toList();
            }
            cause = committed.result().value().utf8();
        } else if (outcome instanceof AppendOutcome.Rejected rejected) {
            if (rejected.reason() == RejectReason.WRONG_SHARD) {
                return lines;
            } else if (rejected.reason() == RejectReason.TOO_LARGE && lines.size() > 1) {
                return settleInHalves(lines);
            } else if (rejected.reason() == RejectReason.TOO_LARGE && batch.partBytes() > MIN_PART_BYTES) {
                return settle(sendInParts(lines.get(0), batch.partBytes() / 2));
            }
            cause = rejected.message() + " [" + rejected.reason() + "]";
        } else {
            cause = outcome instanceof AppendOutcome.Indeterminate unknown
                    ? unknown.message()
                    : "it is not committed yet";
        }
        stops.add(new Stop(lines.get(0).number(), Reason.FAILED, "the batch that begins here failed: " + cause));
        return List.of();
    }
}
