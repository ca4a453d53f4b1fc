package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ForkSearch.Match;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Asks whether a successor of a former primary holds its log up to an entry now. A slot's confirmation and the lineage say only what a
 * successor once held, so the proof is an answer of its leader. Blocking; used once, on the former primary's leader.
 */
final class SuccessorCheck {
    /** All addresses are asked at once, so a machine that is down does not delay the proof. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** How a leader with a state refuses its predecessor. A witness, or a node that has lost the shard, may also know the history. */
    private static final Set<RejectReason> OF_A_LEADER = Set.of(RejectReason.OTHER_HISTORY, RejectReason.DISK_FULL);

    private final ManagedShard shard;
    private final Lsn last;
    private final Function<String, StandbyLink> connect;

    SuccessorCheck(ManagedShard shard, Lsn last, Function<String, StandbyLink> connect) {
        this.shard = shard;
        this.last = last;
        this.connect = connect;
    }

    /**
     * Returns why there is no proof, or nothing if there is one.
     *
     * @param successor where it is, if that is known apart from the slots
     */
    Optional<String> objection(Optional<ShipTarget> successor, ThreadOwner threads) {
        List<ShipTarget> targets = targets(successor);
        int count = targets.stream().mapToInt(it -> it.addresses().size()).sum();
        if (count == 0) {
            return Optional.of("the shard has no slot that names its successor");
        }
        ThreadOwner calls = threads.child();
        try {
            int checksum = source(targets.getFirst()).checksum(last); // This may read the disk.
            CompletionService<Optional<String>> answers =
                    new ExecutorCompletionService<>(calls.virtualThreads("ask-successor"));
            for (ShipTarget target : targets) {
                target.addresses().forEach(address -> answers.submit(() -> objectionAt(target, address, checksum)));
            }
            return objectionOfAll(answers, count);
        } catch (ReadUnavailableException e) {
            return Optional.of(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, "the node is stopping");
        } catch (ExecutionException e) {
            throw new IllegalStateException("asking the successor failed", e.getCause());
        } finally {
            calls.stop();
        }
    }

    private SlotSource source(ShipTarget target) {
        return new SlotSource(shard, "successor", target.toString());
    }

    /** A slot may lead to the copy of a drill, or to the standby of a half, so the slots count only if the lineage knows no successor. */
    private List<ShipTarget> targets(Optional<ShipTarget> successor) {
        return successor
                .map(List::of)
                .orElseGet(() -> shard.slots().stream()
                        .map(SlotStatus::slot)
                        .filter(slot -> !slot.target().isEmpty() && !ArchiveTarget.isOne(slot.target()))
                        .map(slot -> ShipTarget.parse(slot.target()))
                        .toList());
    }

    private static Optional<String> objectionOfAll(CompletionService<Optional<String>> answers, int count)
            throws InterruptedException, ExecutionException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Set<String> objections = new TreeSet<>();
        for (int open = count; open > 0; open--) {
            Future<Optional<String>> answer = answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (answer == null) {
                objections.add(
                        "no answer within " + TIMEOUT.toSeconds() + " s from " + open + " of " + count + " addresses");
                break;
            }
            if (answer.get().isEmpty()) {
                return Optional.empty();
            }
            objections.add(answer.get().get());
        }
        return Optional.of(String.join("; ", objections));
    }

    private Optional<String> objectionAt(ShipTarget target, String first, int checksum) {
        SlotSource source = source(target);
        String address = first;
        try {
            ShipAnswer answer = ask(source, target, address);
            // A node without the shard names a member, and a follower names the leader, by their ports for consensus.
            for (int hops = 0; hops < 2 && !answer.leader().isEmpty() && !ShipTarget.isHttp(first); hops++) {
                address = answer.leader();
                answer = ask(source, target, address);
            }
            String prefix = address + ": ";
            return objectionTo(answer, shard.shipping().standing().history(), last, checksum)
                    .map(why -> prefix + why);
        } catch (StandbyLostException | ReadUnavailableException e) {
            return Optional.of(address + ": " + e.getMessage());
        }
    }

    private ShipAnswer ask(SlotSource source, ShipTarget target, String address) {
        try (StandbyLink link = connect.apply(address)) {
            // No log has an entry 0, so a query for it would not be one.
            Lsn queried = last.equals(Lsn.ZERO) ? last.next() : last;
            return new ShipWindow(link, (answer, after) -> {}).ask(source.checksumQuery(target, queried));
        }
    }

    /**
     * Returns why an answer to a checksum query does not prove that a successor holds a log up to an entry. Pure.
     *
     * @param checksum of that entry in the log, or 0 if it is not known
     */
    static Optional<String> objectionTo(ShipAnswer answer, LogHistory own, Lsn last, int checksum) {
        if (answer.refusal().filter(reason -> !OF_A_LEADER.contains(reason)).isPresent()) {
            return Optional.of(answer.message());
        }
        LogHistory theirs = answer.history();
        if (answer.copying() || !theirs.hasLeft(own)) {
            return Optional.of("the shard there is no successor of this one");
        }
        if (answer.checksum().isEmpty()) {
            return Optional.of("the shard there does not compare logs");
        }
        long held = Math.min(own.branchPoint(theirs).value(), answer.applied().value());
        if (held < last.value()) {
            return Optional.of("the shard there has this log only up to entry " + held);
        }
        return Match.of(checksum, answer.checksum().getAsInt()) == Match.DIFFERENT
                ? Optional.of("the shard there has another entry " + last)
                : Optional.empty();
    }
}
