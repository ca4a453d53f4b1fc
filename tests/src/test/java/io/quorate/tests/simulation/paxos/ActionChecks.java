package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.ReplicaProgress;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.paxos.ChosenLog.Chosen;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Compares what the replicas send, deliver and report with the disks and with each other. */
final class ActionChecks {
    private record Placement(Ballot ballot, long slot) {}

    private final Simulator simulator;
    private final ChosenLog log;
    private final Map<Ballot, ReplicaShell> ballotOwners = new HashMap<>();
    private final Set<Placement> sentAsShares = new HashSet<>();
    /** By epoch and index. An epoch is present once its leader is ready. */
    private final Map<Long, NavigableMap<Long, Bytes>> proposals = new HashMap<>();

    private final Map<Long, Action.Deliver> delivered = new HashMap<>();

    ActionChecks(Simulator simulator, ChosenLog log) {
        this.simulator = simulator;
        this.log = log;
    }

    void sent(ReplicaShell sender, AcceptorImage disk, Message message) {
        if (message instanceof Message.Promise promise) {
            PaxosRule.PROMISE_IS_DURABLE.check(
                    !promise.ballot().isAbove(disk.state().promised()),
                    () -> sender + " promised " + promise.ballot() + " with "
                            + disk.state().promised() + " on disk");
            if (promise.more()) {
                simulator.count(Milestone.PAGED_PROMISE);
            }
        } else if (message instanceof Message.Accept accept) {
            ReplicaShell owner = ballotOwners.computeIfAbsent(accept.ballot(), ballot -> sender);
            PaxosRule.BALLOT_USED_ONCE.check(
                    owner == sender, () -> sender + " leads in " + accept.ballot() + ", as " + owner + " did before");
            countFallbacks(accept);
        }
    }

    private void countFallbacks(Message.Accept accept) {
        long slot = accept.first();
        for (Entry entry : accept.entries()) {
            Placement placement = new Placement(accept.ballot(), slot++);
            if (entry instanceof Entry.Share) {
                sentAsShares.add(placement);
            } else if (placement.slot() > accept.committed() && sentAsShares.remove(placement)) {
                simulator.count(Milestone.FALLBACK_TO_FULL_COPIES);
            }
        }
    }

    void stepped(ReplicaShell replica, ReplicaProgress progress, long lastDelivered) {
        PaxosRule.COMMITTED_IS_CHOSEN.check(
                progress.committed() <= log.last(),
                () -> replica + " committed slot " + progress.committed() + ", but the disks have chosen only up to "
                        + log.last());
        PaxosRule.DELIVERS_THE_CHOSEN_LOG.check(
                lastDelivered <= progress.durable(),
                () -> replica + " delivered slot " + lastDelivered + " with " + progress);
    }

    void ready(ReplicaShell leader, long epoch, long lastDelivered) {
        PaxosRule.EPOCHS_AGREE.check(
                proposals.putIfAbsent(epoch, new TreeMap<>()) == null,
                () -> leader + " is the second leader of epoch " + epoch);
        PaxosRule.EPOCHS_AGREE.check(
                log.has(lastDelivered) && log.at(lastDelivered).epoch() == epoch,
                () -> leader + " is ready in epoch " + epoch + " after delivering only slot " + lastDelivered);
        simulator.count(Milestone.ELECTION);
    }

    void proposed(long epoch, long index, Bytes payload) {
        NavigableMap<Long, Bytes> earlier = proposals.get(epoch);
        PaxosRule.PROPOSALS_COMMIT_AS_A_PREFIX.check(
                earlier.isEmpty() || earlier.lastKey() < index,
                () -> "epoch " + epoch + " placed a proposal at " + index + " after one at " + earlier.lastKey());
        earlier.put(index, payload);
    }

    void delivered(ReplicaShell replica, Action.Deliver entry, long expectedIndex) {
        PaxosRule.DELIVERS_THE_CHOSEN_LOG.check(
                entry.index() == expectedIndex, () -> replica + " skipped from " + expectedIndex + " to " + entry);
        PaxosRule.COMMITTED_IS_CHOSEN.check(
                log.has(entry.index()),
                () -> replica + " delivered " + entry + ", but the disks have chosen only up to " + log.last());
        if (delivered.putIfAbsent(entry.index(), entry) == null) {
            checkOrder(entry);
        }
        Chosen slot = log.at(entry.index());
        PaxosRule.EPOCHS_AGREE.check(
                entry.epoch() == slot.epoch(), () -> replica + " delivered " + entry + " of epoch " + slot.epoch());
        Bytes payload = slot.hasPayload() ? proposalsOf(slot.epoch()).get(slot.index()) : Bytes.EMPTY;
        PaxosRule.DELIVERS_THE_CHOSEN_LOG.check(
                entry.payload().equals(payload), () -> replica + " delivered " + entry + " in place of " + payload);
    }

    /** Checks the contract of {@code ConsensusGroup} on the deliveries alone, without the rules by which the core keeps it. */
    private void checkOrder(Action.Deliver entry) {
        Action.Deliver previous = delivered.get(entry.index() - 1);
        PaxosRule.EPOCHS_AGREE.check(
                previous == null || previous.epoch() <= entry.epoch(), () -> entry + " follows " + previous);
        if (!entry.payload().isEmpty()) {
            NavigableMap<Long, Bytes> ofEpoch = proposalsOf(entry.epoch());
            Map.Entry<Long, Bytes> before = ofEpoch.lowerEntry(entry.index());
            PaxosRule.PROPOSALS_COMMIT_AS_A_PREFIX.check(
                    ofEpoch.containsKey(entry.index()), () -> entry + " was not proposed with that epoch and index");
            PaxosRule.PROPOSALS_COMMIT_AS_A_PREFIX.check(
                    before == null || delivered.get(before.getKey()).payload().equals(before.getValue()),
                    () -> entry + " overtook the lost proposal at " + before.getKey());
        }
    }

    private NavigableMap<Long, Bytes> proposalsOf(long epoch) {
        NavigableMap<Long, Bytes> ofEpoch = proposals.get(epoch);
        return ofEpoch == null ? new TreeMap<>() : ofEpoch;
    }

    /** Returns true if some replica has delivered this payload at this index. */
    boolean wasDelivered(long index, Bytes payload) {
        return delivered.containsKey(index) && delivered.get(index).payload().equals(payload);
    }

    void offeredCheckpoint(ReplicaShell source, Prefix prefix) {
        if (log.has(prefix.index())) {
            long next = prefix.index() + 1;
            PaxosRule.EPOCHS_AGREE.check(
                    prefix.epoch() == log.at(prefix.index()).epoch()
                            && prefix.configuration()
                                    .equals(log.has(next) ? log.at(next).decidedBy() : log.inForce()),
                    () -> source + " describes its checkpoint as " + prefix + ", not as " + log.at(prefix.index()));
        }
    }
}
