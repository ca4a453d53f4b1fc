package io.quorate.tables.courier;

import io.quorate.tables.courier.ForkCheck.Receiver;
import io.quorate.tables.messages.ForkedMessages;
import io.quorate.tables.messages.Marks;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.Origins;
import io.quorate.tables.messages.SentPositions;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages.Applied;
import io.quorate.tables.wire.Messages.Batch;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadApplied;
import io.quorate.tables.wire.RoutingKeys;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reports the pending messages that a receiver will drop as repeats, although it may never have had them. That takes a mark from another
 * history of the sender, which covers several leaders' epochs. There are two such marks: the folded one of a series, and that of an origin
 * from below feature level 14 whose messages the receiver's journal lacks.
 *
 * @param origin an origin from below level 14, or the id of a series
 */
record UndecidedMessages(CountCheck shard, Receiver receiver, UUID origin) {
    private static final int PAGE_BYTES = 1 << 20;
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /**
     * Completes once the cluster has each report. The lane must not send before that, because the dropped messages leave the queue.
     *
     * @param marks the receiver's, read after {@code own}
     */
    static CompletableFuture<Void> report(
            CountCheck shard, MessageLedger own, Receiver receiver, List<OriginMarks> marks) {
        SentPositions sent = new SentPositions(own.sent());
        List<OriginMarks> ofSeveralEpochs = marks.stream()
                .filter(of -> of.origin().equals(Origins.seriesOf(of.origin())) && sent.knows(of.origin()))
                .toList();
        return CountCheck.each(
                ofSeveralEpochs, of -> new UndecidedMessages(shard, receiver, of.origin()).checkAll(of.marks(), own));
    }

    private CompletableFuture<Void> checkAll(List<Mark> marks, MessageLedger own) {
        return CountCheck.each(
                marks,
                mark -> isConfirmed(mark, own)
                        ? DONE
                        : ForkCheck.isPending(shard, mark.keys(), origin, mark.position())
                                .thenCompose(pending -> pending ? DONE : checkForeign(mark)));
    }

    private boolean isConfirmed(Mark mark, MessageLedger own) {
        return !mark.position()
                .isAfter(ForkedMessages.lastConfirmed(
                        MessageLedger.channelsTo(own.channels(), Optional.of(receiver.log()), mark.keys()), origin));
    }

    /** The mark's message may have left the queue meanwhile, so this reads the ledger again. */
    private CompletableFuture<Void> checkForeign(Mark mark) {
        Marks only = Marks.of(List.of(new OriginMarks(origin, List.of(mark))));
        Predicate<Message> dropped =
                message -> only.reach(message.origin(), Position.of(message), RoutingKeys.ofRequest(message.request()));
        return shard.readOwn()
                .thenCompose(own -> isConfirmed(mark, own)
                        ? DONE
                        : undecidedUpToMillis(mark)
                                .thenCompose(millis -> scan(Id.NONE, millis, dropped, new LongSummaryStatistics()))
                                .thenCompose(times -> times.getCount() == 0 ? DONE : record(mark, times)));
    }

    /** {@link ForkCheck} has decided the messages of the period that the receiver's journal still covers. */
    private CompletableFuture<Long> undecidedUpToMillis(Mark mark) {
        if (Origins.isByEpoch(origin) || mark.sender().isEmpty()) {
            return CompletableFuture.completedFuture(mark.sentMillis());
        }
        ReadApplied nothing = new ReadApplied(origin, receiver.keys(), Position.NONE, Position.NONE, 0);
        return shard.network()
                .query(receiver.name(), nothing.encode())
                .thenApply(answer -> Math.min(
                        mark.sentMillis(), Applied.CODEC.decode(answer.value()).forgottenMillis()));
    }

    /** Collects the times of the pending messages that match, and were sent up to some time. */
    private CompletableFuture<LongSummaryStatistics> scan(
            Id after, long upToMillis, Predicate<Message> matches, LongSummaryStatistics times) {
        Cursor cursor = new Cursor(receiver.keys(), after, PAGE_BYTES, Integer.MAX_VALUE, Optional.empty());
        return shard.network().read(new Collect(List.of(cursor)).encode()).thenCompose(answer -> {
            for (Batch page : Collected.CODEC.decode(answer.value()).batches()) {
                page.messages().stream()
                        .filter(message -> message.sentMillis() <= upToMillis && matches.test(message))
                        .forEach(message -> times.accept(message.sentMillis()));
                if (page.more() && page.messages().stream().allMatch(message -> message.sentMillis() <= upToMillis)) {
                    return scan(page.last(), upToMillis, matches, times);
                }
            }
            return CompletableFuture.completedFuture(times);
        });
    }

    /** The id stays the same while the first messages leave the queue, so a new leader does not report the rest again. */
    private CompletableFuture<Void> record(Mark mark, LongSummaryStatistics times) {
        String subject = receiver.name() + " " + origin + " " + mark.last() + " " + times.getMax();
        return shard.network()
                .reportLoss(
                        UUID.nameUUIDFromBytes(subject.getBytes(StandardCharsets.UTF_8)),
                        shard.self() + " has gone back so far that " + receiver.name()
                                + " cannot tell whether it has applied " + times.getCount()
                                + (times.getCount() == 1 ? " message" : " messages") + ", sent from "
                                + Instant.ofEpochMilli(times.getMin()) + " to " + Instant.ofEpochMilli(times.getMax())
                                + ". It drops such messages as repeats, so those that were uncommitted before a forced"
                                + " recovery are lost");
    }
}
