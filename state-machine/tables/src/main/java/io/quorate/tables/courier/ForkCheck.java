package io.quorate.tables.courier;

import io.quorate.tables.messages.ForkedMessages;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.Origins;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages.Applied;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Disown;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.ReadApplied;
import io.quorate.tables.wire.Messages.Relabel;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Looks for {@link ForkedMessages} of one origin from below feature level 14; later origins cannot fork. If the receiver's last message is
 * neither confirmed nor pending, the sender has gone back, and the check compares the receiver's journal with the queue. What only the queue
 * has gets another origin, and what only the journal has is named as undone. {@link UndecidedMessages} reports the pending messages of a
 * period that the journal has forgotten. Each step may be repeated.
 *
 * @param seen the receiver's last message at the start of the check
 * @param confirmed the last message that has left the queue for this receiver
 * @param sent the last message of the origin
 */
record ForkCheck(CountCheck shard, Receiver receiver, UUID origin, Position seen, Position confirmed, Position sent) {
    private static final int POSITIONS_PER_COMMAND = 1024;
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** The shard at the other end of a lane. */
    record Receiver(ShardId name, UUID log, Bytes keys) {}

    /**
     * Checks each origin. A branch comes after its parent, whose check may have to give it its messages first.
     *
     * @param first true if the lane has sent nothing yet. Later rounds only find a receiver that has gone back to before an earlier check.
     */
    static CompletableFuture<Void> run(
            CountCheck shard, MessageLedger own, Receiver receiver, List<OriginMarks> marks, boolean first) {
        Set<UUID> branches = ForkedMessages.branches(own).keySet();
        Map<Boolean, List<OriginMarks>> byBranch = marks.stream()
                .filter(of -> !Origins.isByEpoch(of.origin()))
                .collect(Collectors.partitioningBy(of -> branches.contains(of.origin())));
        Function<OriginMarks, CompletableFuture<?>> check =
                of -> of(shard, own, receiver, of).run(of, first);
        return CountCheck.each(byBranch.get(false), check).thenCompose(_ -> CountCheck.each(byBranch.get(true), check));
    }

    private static ForkCheck of(CountCheck shard, MessageLedger own, Receiver receiver, OriginMarks of) {
        Position confirmed = ForkedMessages.lastConfirmed(
                MessageLedger.channelsTo(own.channels(), Optional.of(receiver.log()), receiver.keys()), of.origin());
        return new ForkCheck(
                shard, receiver, of.origin(), lastOf(of, Mark::position), confirmed, own.lastSent(of.origin()));
    }

    private static Position lastOf(OriginMarks of, Function<Mark, Position> position) {
        return of.marks().stream()
                .filter(mark -> mark.sender().isPresent())
                .map(position)
                .reduce(Position.NONE, Position::max);
    }

    private CompletableFuture<Void> run(OriginMarks of, boolean first) {
        Position last = first ? seen : lastOf(of, Mark::lastValid);
        // The receiver's audit names what lies beyond the last message, and a later round checks the rest.
        if (!isUnconfirmed(last) || !first && last.isAfter(sent)) {
            return DONE;
        }
        // A message that leaves the queue meanwhile is confirmed in the ledger, so that is read second.
        return isPending(shard, receiver.keys(), origin, last)
                .thenCompose(pending -> pending
                        ? DONE
                        : shard.readOwn()
                                .thenApply(own -> of(shard, own, receiver, of))
                                .thenCompose(
                                        now -> now.isUnconfirmed(last) ? now.readJournal(0, new ArrayList<>()) : DONE));
    }

    private boolean isUnconfirmed(Position position) {
        return position.isAfter(confirmed) && sent.isAfter(confirmed);
    }

    /** @param origin may be the id of a series */
    static CompletableFuture<Boolean> isPending(CountCheck shard, Bytes keys, UUID origin, Position position) {
        Id before = new Id(position.id().revision(), position.id().position() - 1);
        Cursor next = new Cursor(keys, before, 1, 1, Optional.empty());
        return shard.network()
                .read(new Collect(List.of(next)).encode())
                .thenApply(answer -> Collected.CODEC.decode(answer.value()).batches().stream()
                        .flatMap(batch -> batch.messages().stream())
                        .anyMatch(message -> Origins.includes(origin, message.origin())
                                && Position.of(message).equals(position)));
    }

    private CompletableFuture<Void> readJournal(long fromRow, List<Position> found) {
        return shard.network()
                .query(receiver.name(), new ReadApplied(origin, receiver.keys(), confirmed, sent, fromRow).encode())
                .thenCompose(answer -> {
                    Applied page = Applied.CODEC.decode(answer.value());
                    found.addAll(page.positions());
                    if (page.nextRow().isPresent()) {
                        return readJournal(page.nextRow().get(), found);
                    }
                    List<Position> all = found.stream().sorted().toList();
                    return page.forgottenMillis() >= sent.sentMillis()
                            ? DONE
                            : relabel(page, all, 0, confirmed).thenCompose(common -> disown(all, common));
                });
    }

    /** Returns the last message that both histories have. */
    private CompletableFuture<Position> relabel(Applied last, List<Position> all, int from, Position common) {
        int to = Math.min(all.size(), from + POSITIONS_PER_COMMAND);
        Relabel command = new Relabel(
                receiver.log(),
                receiver.keys(),
                from == 0 ? confirmed : all.get(from - 1),
                to == all.size() ? sent : all.get(to - 1),
                new Applied(all.subList(from, to), Optional.empty(), last.marks(), last.forgottenMillis()));
        return shard.commit(shard.self(), command).thenCompose(answer -> {
            Position known = common.max(Position.CODEC.decode(answer));
            return to == all.size() ? CompletableFuture.completedFuture(known) : relabel(last, all, to, known);
        });
    }

    /**
     * The receiver ignores the command if its own audit has changed its marks meanwhile, so this repeats until they show it. The marks are
     * lowered even if nothing is undone, which spares later rounds the journal.
     */
    private CompletableFuture<Void> disown(List<Position> all, Position common) {
        long undone = all.stream().filter(position -> position.isAfter(common)).count();
        return shard.network()
                .query(receiver.name(), MessageLedger.query())
                .thenCompose(answer -> MessageLedger.decode(answer.value()).marks().stream()
                        .filter(of -> of.origin().equals(origin)
                                && lastOf(of, Mark::position).equals(seen))
                        .flatMap(of -> of.marks().stream())
                        .filter(mark ->
                                mark.sender().isPresent() && mark.lastValid().isAfter(common))
                        .max(Comparator.comparing(Mark::lastValid))
                        .filter(mark -> undone > 0 || !mark.lastValid().isAfter(sent))
                        .map(mark -> new Disown(
                                origin,
                                common,
                                mark.lastValid(),
                                shard.self().value(),
                                receiver.name().value(),
                                mark.lastValid().isAfter(sent) ? mark.count() : undone))
                        .map(command -> shard.commit(receiver.name(), command).thenCompose(_ -> disown(all, common)))
                        .orElse(DONE));
    }
}
