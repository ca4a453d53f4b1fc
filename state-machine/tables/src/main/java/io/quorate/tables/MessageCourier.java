package io.quorate.tables;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Settle;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Reads a shard's pending messages, sends them to each receiver in a {@link Lane} of its own, and deletes those that were handled. It has
 * no clock or thread, and keeps nothing that a successor needs.
 */
final class MessageCourier implements MessageSender.Courier {
    /** The pause between two reads, so that the lanes share a scan and their batches grow. It is longer while a batch is under way. */
    private static final long READ_PAUSE_MILLIS = 2;

    private static final long BUSY_READ_PAUSE_MILLIS = 20;
    private static final int ALL_LANES_BYTES = 512 << 10;
    private static final int MAX_LANE_BYTES = 192 << 10;
    private static final int MIN_LANE_BYTES = 8 << 10;
    /** No more messages are read while this many wait for their deletion. */
    private static final int MAX_UNSETTLED = 8192;

    private record Reading(List<Lane> lanes, CompletableFuture<QueryResult> answer) {}

    private record Settling(Settle command, CompletableFuture<AppendOutcome> outcome) {}

    private final ShardId sender;
    private final MessageSender.Network network;
    private final List<Id> handled = new ArrayList<>();
    private Map<ShardId, Bytes> receivers = Map.of();
    private List<Lane> lanes = List.of();
    private Optional<Reading> reading = Optional.empty();
    private Optional<Settling> settling = Optional.empty();
    private List<Bytes> settledStalls = List.of();
    private int maxSettled = MAX_UNSETTLED;
    private Optional<String> readFailure = Optional.empty();
    private Optional<String> settleFailure = Optional.empty();
    private boolean hasSent;
    private boolean routed;
    private long pending;
    private long delivered;
    private long readLsn = -1;
    private long readAtMillis = Long.MIN_VALUE / 2;
    private long settleAtMillis = Long.MIN_VALUE;

    MessageCourier(ShardId sender, MessageSender.Network network) {
        this.sender = sender;
        this.network = network;
    }

    @Override
    public long step(long nowMillis, Lsn applied) {
        reading.filter(read -> read.answer().isDone()).ifPresent(read -> finishRead(read, nowMillis));
        if (pending > 0) {
            network.receivers(routed).filter(now -> !now.equals(receivers)).ifPresent(this::openLanes);
        }
        for (Lane lane : lanes) {
            if (lane.hasAnswer() && !lane.finish(nowMillis, handled::add)) {
                network.refreshReceivers();
            }
        }
        settling.filter(settle -> settle.outcome().isDone()).ifPresent(settle -> finishSettle(settle, nowMillis));
        if (settleDueMillis() <= nowMillis) {
            Settle command = new Settle(
                    List.copyOf(handled.subList(0, Math.min(handled.size(), maxSettled))), stalls(), lanes.size() > 1);
            settling = Optional.of(new Settling(command, network.append(sender, command.encode())));
        }
        if (readDueMillis(applied.value()) <= nowMillis) {
            List<Lane> due = lanes.stream()
                    .filter(lane -> lane.dueMillis(applied.value()) <= nowMillis)
                    .toList();
            Bytes query = new Collect(due.stream().map(Lane::cursor).toList()).encode();
            reading = Optional.of(new Reading(due, network.read(query)));
            readAtMillis = nowMillis;
        }
        long dueMillis = hasAnswer() ? nowMillis : Math.min(settleDueMillis(), readDueMillis(applied.value()));
        return dueMillis == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(nowMillis, dueMillis) - nowMillis;
    }

    private boolean hasAnswer() {
        return reading.filter(read -> read.answer().isDone()).isPresent()
                || settling.filter(settle -> settle.outcome().isDone()).isPresent()
                || lanes.stream().anyMatch(Lane::hasAnswer);
    }

    /** All lanes begin again, because a message that one of them has passed over may now be its own. */
    private void openLanes(Map<ShardId, Bytes> now) {
        int bytes = Math.max(MIN_LANE_BYTES, Math.min(MAX_LANE_BYTES, ALL_LANES_BYTES / now.size()));
        receivers = now;
        reading = Optional.empty();
        lanes = now.entrySet().stream()
                .map(receiver -> new Lane(receiver.getKey(), receiver.getValue(), bytes))
                .toList();
    }

    private long readDueMillis(long appliedLsn) {
        if (reading.isPresent() || handled.size() >= MAX_UNSETTLED) {
            return Long.MAX_VALUE;
        }
        long wanted = lanes.stream()
                .mapToLong(lane -> lane.dueMillis(appliedLsn))
                .min()
                .orElse(readLsn < appliedLsn ? Long.MIN_VALUE : Long.MAX_VALUE);
        boolean busy = lanes.stream().anyMatch(Lane::isSending);
        return Math.max(wanted, readAtMillis + (busy ? BUSY_READ_PAUSE_MILLIS : READ_PAUSE_MILLIS));
    }

    private void finishRead(Reading read, long nowMillis) {
        reading = Optional.empty();
        QueryResult answer;
        try {
            answer = read.answer().join();
        } catch (CompletionException e) {
            readFailure = Optional.of("they cannot be read: " + e.getCause().getMessage());
            readAtMillis = nowMillis + RETRY_MILLIS;
            return;
        }
        Collected collected = Collected.CODEC.decode(answer.value());
        readFailure = Optional.empty();
        hasSent = collected.hasSent();
        routed = collected.routed();
        pending = collected.pending();
        readLsn = answer.applied().value();
        for (int i = 0; i < read.lanes().size(); i++) {
            if (pending == 0) {
                read.lanes().get(i).foundNone(readLsn);
            } else {
                read.lanes().get(i).send(collected.batches().get(i), readLsn, network);
            }
        }
    }

    private List<Bytes> stalls() {
        return lanes.stream().filter(Lane::isStalled).map(Lane::keys).toList();
    }

    private long settleDueMillis() {
        boolean wanted = !handled.isEmpty() || !stalls().equals(settledStalls);
        return wanted && settling.isEmpty() ? settleAtMillis : Long.MAX_VALUE;
    }

    private void finishSettle(Settling settle, long nowMillis) {
        settling = Optional.empty();
        AppendOutcome outcome = settle.outcome().join();
        int count = settle.command().handled().size();
        settleFailure = Lane.failureOf(outcome).map(reason -> "delivered ones cannot be deleted: " + reason);
        if (settleFailure.isEmpty()) {
            handled.subList(0, count).clear();
            delivered += count;
            settledStalls = settle.command().stalled();
        } else if (Lane.isTooLarge(outcome) && count > 1) {
            maxSettled = count / 2;
        } else {
            settleAtMillis = nowMillis + RETRY_MILLIS;
        }
    }

    @Override
    public boolean hasSent() {
        return hasSent;
    }

    @Override
    public long delivered() {
        return delivered;
    }

    @Override
    public List<String> obstacles() {
        return Stream.concat(
                        Stream.of(readFailure, settleFailure), lanes.stream().map(Lane::obstacle))
                .flatMap(Optional::stream)
                .toList();
    }
}
