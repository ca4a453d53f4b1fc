package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Collects from peers what is missing of the staged slots, one round at a time. It first asks K - 1 followers for one share each, which
 * spares the leader's link. If that does not restore the oldest slot, it asks all members for all that they have, and at last for a
 * checkpoint.
 */
final class Gathering {
    private static final int MAX_BACKOFF = 8;

    private final Context context;
    private final SlotLog log;
    private final Coding coding;
    private final Delivery delivery;
    private final CheckpointTransfer checkpoints;
    private final Set<PeerId> unanswered = new HashSet<>();

    /** The peers that have only a checkpoint for the oldest missing slot. */
    private final List<PeerId> compacted = new ArrayList<>();

    private long oldest = -1;
    private int rounds;
    private long askedAt;

    Gathering(Context context, SlotLog log, Coding coding, Delivery delivery, CheckpointTransfer checkpoints) {
        this.context = context;
        this.log = log;
        this.coding = coding;
        this.delivery = delivery;
        this.checkpoints = checkpoints;
    }

    boolean isIdle() {
        return delivery.staged().isEmpty();
    }

    void askIfDue() {
        if (isIdle() || checkpoints.isBusy()) {
            return;
        }
        Vote head = delivery.staged().peek().vote;
        if (head.slot() != oldest) {
            oldest = head.slot();
            rounds = 0;
            compacted.clear();
        } else if (!isRoundOver()) {
            return;
        }
        if (rounds > 1 && !compacted.isEmpty()) {
            checkpoints.request(compacted.get(context.random.nextInt(compacted.size())), oldest);
            compacted.clear();
            return;
        }
        ask(head);
    }

    private boolean isRoundOver() {
        if (rounds == 1 && unanswered.isEmpty()) {
            return true;
        }
        long pause = unanswered.isEmpty() ? context.settings.retryMillis() : context.settings.paceMillis();
        return context.isOverdue(askedAt, pause * Math.max(1, rounds - 1), log.configuration());
    }

    private void ask(Vote head) {
        List<Long> slots = delivery.staged().stream()
                .filter(slot -> !slot.isWhole())
                .limit(context.settings.maxOpenSlots())
                .map(slot -> slot.vote.slot())
                .toList();
        unanswered.clear();
        askedAt = context.now;
        if (rounds == 0 && head.entry() instanceof Entry.Share share) {
            askForShares(slots, share);
        }
        if (unanswered.isEmpty()) {
            rounds = Math.max(rounds, 1);
            context.others(log.configuration()).forEach(peer -> send(peer, slots, Optional.empty()));
        }
        rounds = Math.min(rounds + 1, MAX_BACKOFF);
    }

    private void askForShares(List<Long> slots, Entry.Share own) {
        Cut cut = own.cut();
        MemberSet configuration = log.configuration();
        ToLongFunction<PeerId> distance =
                peer -> configuration.seat(peer) == own.origin().seat()
                        ? cut.totalShares()
                        : Math.floorMod(configuration.seat(peer) - cut.index(), cut.totalShares());
        context.others(configuration).stream()
                .filter(peer -> isOtherShare(configuration.seat(peer), cut))
                .sorted(Comparator.comparingLong(distance))
                .limit(cut.dataShares() - 1)
                .forEach(peer -> send(
                        peer,
                        slots,
                        Optional.of(new Cut(configuration.seat(peer), cut.dataShares(), cut.totalShares()))));
    }

    private static boolean isOtherShare(int seat, Cut own) {
        return seat >= 0 && seat < own.totalShares() && seat != own.index();
    }

    private void send(PeerId peer, List<Long> slots, Optional<Cut> cut) {
        unanswered.add(peer);
        context.send(peer, new Message.Gather(slots, cut));
    }

    void gathered(PeerId from, Message.Gathered gathered) {
        unanswered.remove(from);
        if (gathered.base() >= oldest && !compacted.contains(from)) {
            compacted.add(from);
        }
        Iterator<Staged> slots = delivery.staged().iterator();
        Staged slot = null;
        for (Vote vote : gathered.votes()) {
            while (slots.hasNext() && (slot == null || slot.vote.slot() < vote.slot())) {
                slot = slots.next();
            }
            if (slot != null && slot.vote.slot() == vote.slot()) {
                slot.add(vote, vote.slot() <= gathered.committed(), coding);
            }
        }
    }
}
