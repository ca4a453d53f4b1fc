package io.quorate.tables.courier;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.route.MessageSender.Network;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Confirmed;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Limits;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Settle;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Reads a shard's pending messages, sends them to each receiver in a {@link Lane} of its own, and settles those that were handled. It has
 * no clock or thread, and keeps nothing that a successor needs.
 */
public final class MessageCourier implements MessageSender.Courier {
    /** The pause between two reads, so that the lanes share a scan and their batches grow. It is longer while a batch is under way. */
    private static final long READ_PAUSE_MILLIS = 2;

    private static final long BUSY_READ_PAUSE_MILLIS = 20;
    /** A lane that has found no room for this long is taken to wait in a cycle. */
    private static final long JAM_MILLIS = 5000;

    private static final int ALL_LANES_BYTES = 512 << 10;
    private static final int MAX_LANE_BYTES = 192 << 10;
    private static final int MIN_LANE_BYTES = 8 << 10;
    /** No more messages are read while this many, or as many bytes as all lanes send at once, wait to be settled. */
    private static final int MAX_UNSETTLED = 8192;

    private static final Collected UNREAD = new Collected(false, false, false, 0, 0, Limits.NONE, List.of(), List.of());

    private record Reading(List<Lane> lanes, List<Cursor> cursors, CompletableFuture<QueryResult> answer) {}

    private record Settling(Settle command, int batches, CompletableFuture<AppendOutcome> outcome) {}

    private final ShardId sender;
    private final Network network;
    private final CountRounds rounds;
    private final List<Lane.Handled> handled = new ArrayList<>();
    private Map<ShardId, Bytes> receivers = Map.of();
    private List<Lane> lanes = List.of();
    private boolean counts;
    /** The last answer to a read. */
    private Collected queue = UNREAD;

    private Optional<Reading> reading = Optional.empty();
    private Optional<Settling> settling = Optional.empty();
    /** What the state has; empty before the first read. */
    private Optional<Limits> settledLimits = Optional.empty();

    private long jamSettledMillis = Long.MIN_VALUE / 2;
    private int maxSettledBatches = Integer.MAX_VALUE;
    private Optional<String> readFailure = Optional.empty();
    private Optional<String> settleFailure = Optional.empty();
    private long delivered;
    private long readLsn = -1;
    private long readAtMillis = Long.MIN_VALUE / 2;
    private long settleAtMillis = Long.MIN_VALUE;

    public MessageCourier(ShardId sender, Network network) {
        this.sender = sender;
        this.network = network;
        this.rounds = new CountRounds(new CountCheck(sender, network));
    }

    @Override
    public long step(long nowMillis, Lsn applied) {
        reading.filter(read -> read.answer().isDone()).ifPresent(read -> finishRead(read, nowMillis));
        if (!counts && network.counts()) {
            counts = true;
            openLanes(receivers);
        }
        boolean compares = counts && queue.inUse();
        if (queue.pending() > 0 || compares && rounds.dueMillis(lanes) <= nowMillis) {
            // Without a route, the lanes close, so that an old one is not compared again.
            Map<ShardId, Bytes> now = network.receivers(queue.routed()).orElse(Map.of());
            if (!now.equals(receivers)) {
                openLanes(now);
            }
        }
        for (Lane lane : lanes) {
            if (lane.hasAnswer() && !lane.finish(nowMillis, handled::add)) {
                network.refreshReceivers();
            }
        }
        if (compares) {
            rounds.step(nowMillis, lanes);
        }
        settling.filter(settle -> settle.outcome().isDone()).ifPresent(settle -> finishSettle(settle, nowMillis));
        if (settleDueMillis(nowMillis) <= nowMillis) {
            settle(nowMillis);
        }
        if (readDueMillis(applied.value()) <= nowMillis) {
            read(applied, nowMillis);
        }
        long dueMillis = Math.min(
                Math.min(settleDueMillis(nowMillis), readDueMillis(applied.value())),
                compares ? rounds.dueMillis(lanes) : Long.MAX_VALUE);
        return hasAnswer() ? 0 : dueMillis == Long.MAX_VALUE ? dueMillis : Math.max(nowMillis, dueMillis) - nowMillis;
    }

    private boolean hasAnswer() {
        return reading.filter(read -> read.answer().isDone()).isPresent()
                || settling.filter(settle -> settle.outcome().isDone()).isPresent()
                || lanes.stream().anyMatch(Lane::hasAnswer);
    }

    /** All lanes begin again, because a message that one of them has passed over may now be its own. */
    private void openLanes(Map<ShardId, Bytes> now) {
        int bytes = Math.max(MIN_LANE_BYTES, Math.min(MAX_LANE_BYTES, ALL_LANES_BYTES / Math.max(1, now.size())));
        receivers = now;
        reading = Optional.empty();
        lanes = now.entrySet().stream()
                .map(receiver -> new Lane(receiver.getKey(), receiver.getValue(), bytes, counts))
                .toList();
    }

    private boolean isBehindWithSettling() {
        return handled.stream().mapToLong(batch -> batch.messages().size()).sum() >= MAX_UNSETTLED
                || handled.stream().mapToLong(Lane.Handled::bytes).sum() >= ALL_LANES_BYTES;
    }

    private long readDueMillis(long appliedLsn) {
        if (reading.isPresent() || isBehindWithSettling()) {
            return Long.MAX_VALUE;
        }
        // A courier whose lanes cannot send must still learn of the first pending message, which may have to wait.
        long wanted = readLsn < appliedLsn && queue.pending() == 0
                ? Long.MIN_VALUE
                : lanes.stream()
                        .mapToLong(lane -> lane.dueMillis(appliedLsn))
                        .min()
                        .orElse(Long.MAX_VALUE);
        boolean busy = lanes.stream().anyMatch(Lane::isSending);
        return Math.max(wanted, readAtMillis + (busy ? BUSY_READ_PAUSE_MILLIS : READ_PAUSE_MILLIS));
    }

    private void read(Lsn applied, long nowMillis) {
        List<Lane> due = lanes.stream()
                .filter(lane -> lane.dueMillis(applied.value()) <= nowMillis)
                .toList();
        List<Cursor> cursors = due.stream().map(Lane::cursor).toList();
        reading = Optional.of(new Reading(due, cursors, network.read(new Collect(cursors).encode())));
        readAtMillis = nowMillis;
    }

    private void finishRead(Reading read, long nowMillis) {
        reading = Optional.empty();
        QueryResult answer;
        try {
            answer = read.answer().join();
        } catch (CompletionException e) {
            readFailure = Optional.of("they cannot be read: " + CountCheck.reasonOf(e));
            readAtMillis = nowMillis + RETRY_MILLIS;
            return;
        }
        long rewinds = queue.rewinds();
        queue = Collected.CODEC.decode(answer.value());
        readFailure = Optional.empty();
        readLsn = answer.applied().value();
        settledLimits = settledLimits.or(() -> Optional.of(queue.limits()));
        if (queue.rewinds() != rewinds) {
            openLanes(receivers);
            return;
        }
        for (int i = 0; i < read.lanes().size(); i++) {
            if (queue.pending() == 0) {
                read.lanes().get(i).foundNone(readLsn);
            } else {
                read.lanes()
                        .get(i)
                        .send(read.cursors().get(i), queue.batches().get(i), sender, readLsn, nowMillis, network);
            }
        }
    }

    private Limits limits() {
        Limits stored = settledLimits.orElse(Limits.NONE);
        if (lanes.isEmpty()) {
            return stored;
        }
        return new Limits(
                lanes.stream()
                        .filter(lane -> queue.pending() > 0
                                && lane.isStalled(stored.stalled().contains(lane.keys())))
                        .map(Lane::keys)
                        .toList(),
                lanes.stream()
                        .flatMap(lane -> lane.blocked(stored.blocked()).stream())
                        .toList());
    }

    private boolean isJammed(long nowMillis) {
        return lanes.stream().anyMatch(lane -> lane.isJammedSince(nowMillis - JAM_MILLIS));
    }

    private long settleDueMillis(long nowMillis) {
        if (settling.isPresent() || !queue.hasSent()) {
            return Long.MAX_VALUE;
        }
        boolean wanted = !handled.isEmpty()
                || !settledLimits.equals(Optional.of(limits()))
                || isJammed(nowMillis) && jamSettledMillis <= nowMillis - JAM_MILLIS;
        return wanted ? settleAtMillis : Long.MAX_VALUE;
    }

    private void settle(long nowMillis) {
        List<Lane.Handled> batches = handled.subList(0, Math.min(handled.size(), maxSettledBatches));
        Limits limits = limits();
        Settle command = new Settle(
                batches.stream()
                        .filter(batch -> batch.receiver().isEmpty())
                        .flatMap(batch -> batch.messages().stream().map(Message::id))
                        .toList(),
                limits.stalled(),
                lanes.size() > 1,
                batches.stream()
                        .flatMap(batch ->
                                batch
                                        .receiver()
                                        .map(peer -> new Confirmed(peer, batch.keys(), batch.messages()))
                                        .stream())
                        .toList(),
                limits.blocked(),
                isJammed(nowMillis));
        settling = Optional.of(new Settling(command, batches.size(), network.append(sender, command.encode())));
    }

    private void finishSettle(Settling settle, long nowMillis) {
        settling = Optional.empty();
        AppendOutcome outcome = settle.outcome().join();
        settleFailure = Lane.failureOf(outcome).map(reason -> "delivered ones cannot be deleted: " + reason);
        if (settleFailure.isEmpty()) {
            List<Lane.Handled> settled = handled.subList(0, settle.batches());
            settled.forEach(batch -> delivered += batch.messages().size());
            settled.clear();
            settledLimits = Optional.of(
                    new Limits(settle.command().stalled(), settle.command().blocked()));
            jamSettledMillis = settle.command().jammed() ? nowMillis : jamSettledMillis;
        } else if (Lane.isTooLarge(outcome) && settle.batches() > 1) {
            maxSettledBatches = settle.batches() / 2;
        } else {
            settleAtMillis = nowMillis + RETRY_MILLIS;
        }
    }

    @Override
    public boolean hasSent() {
        return queue.hasSent();
    }

    @Override
    public long delivered() {
        return delivered;
    }

    @Override
    public List<String> obstacles() {
        return Stream.concat(
                        Stream.of(readFailure, settleFailure),
                        lanes.stream().filter(any -> queue.pending() > 0).map(Lane::obstacle))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public List<String> causes() {
        Stream<String> busiest = queue.loads().stream().max(Comparator.comparingLong(Load::bytes)).stream()
                .map(load -> load.request() + " has sent " + load.messages() + " of them");
        return Stream.concat(busiest, lanes.stream().flatMap(Lane::slowHandlers))
                .toList();
    }

    @Override
    public List<String> refusedRequests() {
        return rounds.refused().stream()
                .sorted(Comparator.comparingLong(Load::messages).reversed())
                .map(Load::request)
                .toList();
    }
}
