package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Skips an entry that the application cannot apply, on all replicas or on none. In order: one replica at least is parked at it by its
 * application; the metadata notes the question; every member promises, durably, to do nothing with the entry, or says that it applied
 * it; the metadata decides or withdraws; the metadata's leader tells every member until it knows; every member makes a checkpoint
 * behind the entry, so that a later member begins behind it. Members are those of the metadata and all that any of them has in its
 * configuration. May be repeated after any failure and goes on where it was. Blocking.
 *
 * <p>A member that is dead can promise nothing, and cannot be removed before: where all others are parked nobody leads. So an operator
 * may give it up by name. The others must be a majority then; the first that their next leader does is to take it out of the shard. If
 * it comes back before that, and had applied the entry, its state differs until it is told, which is at once, and parks it for good.
 */
public final class EntrySkipping {
    private static final Duration STEP = Duration.ofSeconds(20);

    /** A member that does not answer for this long is taken to be away. */
    private static final Duration ASKED_FOR = Duration.ofSeconds(8);

    /** Errors of a member that is not there; at the address of a disk that is gone may be a later life of its node. */
    private static final Set<String> SILENT =
            Set.of(AdminClient.UNREACHABLE, AdminClient.NO_ANSWER, AdminProtocol.EARLIER_LIFE);

    private final ClusterCalls calls;
    private final Consumer<String> progress;
    private final boolean primaryLost;

    public EntrySkipping(ClusterCalls calls, Consumer<String> progress) {
        this(calls, progress, false);
    }

    /** @param primaryLost whether a standby may skip an entry, although its primary has applied it */
    public EntrySkipping(ClusterCalls calls, Consumer<String> progress, boolean primaryLost) {
        this.primaryLost = primaryLost;
        this.calls = calls;
        this.progress = progress;
    }

    /**
     * Skips.
     *
     * @param givenUp nodes that need not promise anything if they do not answer
     * @param removal takes a node out of a shard
     */
    public SkipRecord skip(
            ShardId shard, Lsn lsn, Set<NodeId> givenUp, BiConsumer<ShardId, NodeId> removal, long deadline) {
        SkipOps.Entry arguments = new SkipOps.Entry(shard.value(), lsn);
        SkipOps.Pending look = calls.onMetadata(SkipOps.LOOK, arguments, deadline);
        if (look.descriptor().consensus().isMultiMaster()) {
            throw AdminProtocol.needsLeader(shard);
        }
        if (!look.underWay() && isStandby(shard, checkParked(look.descriptor(), lsn), deadline) && !primaryLost) {
            throw new AdminException(
                    "REFUSED",
                    "shard " + shard + " is a standby, and its primary has applied entry " + lsn
                            + ". Give its nodes the same build, memory and disk space, and restart them. If the primary is"
                            + " permanently lost, --primary-lost gives that write up");
        }
        SkipRecord record = calls.onMetadata(SkipOps.PROPOSE, arguments, deadline);
        if (record.state() == SkipRecord.State.PROPOSED) {
            record = conclude(record, givenUp, deadline);
        }
        takeOutLost(record, removal, deadline);
        awaitSettled(record, deadline);
        checkpointBehind(record, deadline);
        return record;
    }

    /** A standby is only sent entries that its primary has applied, and may have acknowledged. */
    private boolean isStandby(ShardId shard, Peer halted, long deadline) {
        return calls.eventually(
                        deadline,
                        "the status of " + halted.id().node(),
                        () -> calls.replicaOn(shard, halted)
                                .orElseThrow(() ->
                                        new AdminException("BEHIND", halted.id().node() + " does not report " + shard)))
                .standby()
                .orElse(false);
    }

    private List<SkipRecord> list(ShardId shard, Generation generation, long deadline) {
        return calls.onMetadata(SkipOps.LIST, new SkipOps.Find(shard, generation), deadline)
                .skips();
    }

    /** A question holds the entry on all members: it is not asked for one at which nobody is parked, such as a mistyped one. */
    private Peer checkParked(ShardDescriptor shard, Lsn lsn) {
        List<String> others = new ArrayList<>();
        for (Peer peer : shard.peers()) {

            try {
                SkipOps.Halt parked = Attempts.unlessAbsent(
                        "node " + peer.id().node(),
                        () -> calls.call(peer, SkipOps.HALTED, new SkipOps.Group(shard.groupId()), STEP));
                if (isParkedByApplication(parked, lsn)) {
                    return peer;
                }
                others.add(peer.id().node()
                        + parked.parkedLsn()
                                .map(at -> " is halted at entry " + at + ": "
                                        + parked.cause().orElse(""))
                                .orElse(" is not halted by its application"));
            } catch (AdminException e) {
                others.add(e.getMessage());
            }
        }
        throw new AdminException("REFUSED", nobodyParked(shard.shard(), lsn) + ": " + String.join("; ", others));
    }

    private static boolean isParkedByApplication(SkipOps.Halt parked, Lsn lsn) {
        return parked.parkedLsn().equals(Optional.of(lsn)) && !parked.held().orElse(false);
    }

    private static String nobodyParked(ShardId shard, Lsn lsn) {
        return "no replica is halted at entry " + lsn + " of shard " + shard + " by its application";
    }

    /** What the members said. */
    private static final class Answers {
        private final Map<PeerId, Peer> asked = new LinkedHashMap<>();
        /** Roles by the word of those that answered. */
        private final Map<PeerId, Peer> configured = new LinkedHashMap<>();

        private final Map<String, SkipOps.Halt> parked = new TreeMap<>();
        private final List<String> refusals = new ArrayList<>();
        private final Set<PeerId> lost = new TreeSet<>();
        private final Set<NodeId> silent = new TreeSet<>();

        /** Without a majority that goes on nobody could take out those that are lost. */
        void checkMajority() {
            List<PeerId> voters = configured.values().stream()
                    .filter(peer -> peer.role().votes())
                    .map(Peer::id)
                    .toList();
            long going = voters.stream().filter(voter -> !lost.contains(voter)).count();
            if (!lost.isEmpty() && going < VoterSets.majority(voters.size())) {
                refusals.add("without " + lost + " only " + going + " of " + voters.size()
                        + " voters are left, which is no majority");
            }
        }

        Peer anyHalted() {
            return asked.values().stream()
                    .filter(peer -> parked.containsKey(peer.id().toString()))
                    .findFirst()
                    .orElseThrow();
        }

        void checkMembers(Set<NodeId> givenUp) {
            Set<NodeId> strangers = new TreeSet<>(givenUp);
            asked.keySet().forEach(peer -> strangers.remove(peer.node()));
            strangers.forEach(node -> refusals.add(node + " is no member, so nothing is to be done without it"));
        }
    }

    private SkipRecord conclude(SkipRecord record, Set<NodeId> givenUp, long deadline) {
        Answers answers = askAll(record, givenUp, deadline);
        answers.checkMembers(givenUp);
        answers.checkMajority();
        checkOneEntry(record, answers.parked, answers.refusals);
        Set<String> lost = answers.lost.stream().map(PeerId::toString).collect(Collectors.toSet());
        boolean decided = answers.refusals.isEmpty();
        if (decided && isStandby(record.shard().shard(), answers.anyHalted(), deadline)) {
            calls.onMetadata(
                    LossOps.RECORD, LossOps.ofSkip(record.shard(), record.lsn(), System.currentTimeMillis()), deadline);
        }
        SkipOps.Conclude arguments = new SkipOps.Conclude(
                record.withPeers(answers.asked.values()).withLost(lost),
                decided ? SkipRecord.State.DECIDED : SkipRecord.State.WITHDRAWN,
                answers.parked.values().stream().findFirst().flatMap(SkipOps.Halt::checksum));
        SkipRecord concluded = calls.onMetadata(SkipOps.CONCLUDE, arguments, deadline);
        if (concluded.state() == SkipRecord.State.WITHDRAWN) {
            throw withdrawn(concluded, answers);
        }
        return concluded;
    }

    private Answers askAll(SkipRecord record, Set<NodeId> givenUp, long deadline) {
        Answers answers = new Answers();
        Deque<Peer> toAsk = new ArrayDeque<>(record.shard().peers());
        while (!toAsk.isEmpty()) {
            Peer peer = toAsk.poll();
            if (answers.asked.putIfAbsent(peer.id(), peer) != null) {
                continue;
            }
            try {
                SkipOps.Held held = hold(record, peer, deadline);
                if (isParkedByApplication(held.halt(), record.lsn())) {
                    answers.parked.put(peer.id().toString(), held.halt());
                }
                // also who was let in by a change of members that was broken off, and that the metadata does not know
                for (Peer member : held.peers()) {
                    answers.configured.put(member.id(), member);
                    toAsk.add(member);
                }
            } catch (AdminException e) {
                NodeId node = peer.id().node();
                boolean silent = SILENT.contains(e.error());
                if (silent && givenUp.contains(node)) {
                    answers.lost.add(peer.id());
                    progress.accept(node + " is given up: " + e.getMessage());
                } else {
                    answers.refusals.add(peer.id() + " " + e.getMessage());
                    if (silent) {
                        answers.silent.add(node);
                    }
                }
            }
        }
        return answers;
    }

    /** The first that the shard does when it goes on; see above for who comes back before that. */
    private void takeOutLost(SkipRecord record, BiConsumer<ShardId, NodeId> removal, long deadline) {
        ShardId shard = record.shard().shard();
        for (Peer lost : record.lostPeers()) {
            calls.eventually(deadline, lost.id() + " to be taken out of " + shard, () -> {
                boolean member = calls.awaitLeader(shard, deadline).peers().stream()
                        .anyMatch(peer -> peer.id().equals(lost.id()));
                if (member) { // not a later life of its disk that was added since
                    takeOut(record, lost.id(), removal);
                    progress.accept(lost.id() + " is no member of " + shard + " any more");
                }
                return EMPTY;
            });
        }
    }

    /** The others learn of the decision one after the other, and who has not is parked: then too few may be well, for a while. */
    private static void takeOut(SkipRecord record, PeerId lost, BiConsumer<ShardId, NodeId> removal) {
        try {
            removal.accept(record.shard().shard(), lost.node());
        } catch (AdminException e) {
            if (!e.error().equals(RemainingVoters.TOO_FEW)) {
                throw e;
            }
            throw new AdminException(
                    "BEHIND",
                    "entry " + record.lsn() + " is skipped, but " + lost + " could not be taken out yet: "
                            + e.getMessage(),
                    e);
        }
    }

    private SkipOps.Held hold(SkipRecord record, Peer peer, long deadline) {
        String what = "hold of entry " + record.lsn() + " on " + peer.id().node();
        long until = Math.min(deadline, System.nanoTime() + ASKED_FOR.toNanos());
        Supplier<SkipOps.Held> call = () -> calls.call(peer, SkipOps.HOLD, SkipOps.Mark.of(record, peer.id()), STEP);
        // A single unanswered call takes longer than the member is asked for.
        SkipOps.Held held = Attempts.unlessAbsent(what, () -> calls.eventually(until, what, call));
        progress.accept(peer.id().node() + " holds entry " + record.lsn());
        return held;
    }

    private static AdminException withdrawn(SkipRecord record, Answers answers) {
        String why = answers.refusals.isEmpty()
                ? "the question was open for so long that it was withdrawn; try again"
                : String.join("; ", answers.refusals)
                        + ". Where some replicas have applied it, rebuild those that cannot: peers remove, then peers add"
                        + answers.silent.stream()
                                .map(node ->
                                        ". Start " + node + "; or, if it never comes back with its disk, repeat with"
                                                + " '--without " + node + "'")
                                .collect(Collectors.joining());
        return new AdminException(
                "REFUSED",
                "entry " + record.lsn() + " of shard " + record.shard().shard() + " was not skipped: " + why);
    }

    private static void checkOneEntry(SkipRecord record, Map<String, SkipOps.Halt> parked, List<String> refusals) {
        if (refusals.isEmpty() && parked.isEmpty()) {
            refusals.add(nobodyParked(record.shard().shard(), record.lsn())
                    + "; it was held since an earlier question: try again in a moment");
        }
        long different =
                parked.values().stream().map(held -> held.checksum()).distinct().count();
        if (different > 1) {
            refusals.add("replicas have different entries at this lsn: " + AdminJson.write(parked));
        }
    }

    /** The metadata's leader tells the members; this waits for it. */
    private void awaitSettled(SkipRecord record, long deadline) {
        ShardDescriptor shard = record.shard();
        calls.eventually(deadline, "all members to know of entry " + record.lsn(), () -> {
            for (SkipRecord now : list(shard.shard(), shard.generation(), deadline)) {
                if (now.lsn().equals(record.lsn()) && !now.isSettled()) {
                    throw new AdminException("BEHIND", "of entry " + record.lsn() + " know so far: " + now.done());
                }
            }
            return EMPTY;
        });
    }

    private void checkpointBehind(SkipRecord record, long deadline) {
        ShardId shard = record.shard().shard();
        for (Peer peer : calls.awaitLeader(shard, deadline).peers()) {
            if (!peer.role().holdsData()) {
                continue;
            }
            calls.eventually(deadline, peer.id().node() + " behind entry " + record.lsn(), () -> {
                long applied = calls.replicaOn(shard, peer)
                        .map(ReplicaStatus::appliedLsn)
                        .orElse(-1L);
                if (applied < record.lsn().value()) {
                    throw new AdminException(
                            "BEHIND", peer.id().node() + " has applied up to lsn " + applied + " only");
                }
                return EMPTY;
            });
            calls.call(peer, LogOps.CHECKPOINT, new LogOps.Of(shard), STEP);
            progress.accept(peer.id().node() + " goes on behind entry " + record.lsn());
        }
    }

    /**
     * Tells a node, a member or one that is about to become one, what was decided so far, and answers with the entries that are skipped.
     *
     * @throws AdminException {@code DIVERGED} if it applied one of them: it is parked then; {@code REFUSED} if a question is open
     */
    public List<Lsn> tell(ShardDescriptor shard, Peer member, long deadline) {
        List<Lsn> told = new ArrayList<>();
        for (SkipRecord record : list(shard.shard(), shard.generation(), deadline)) {
            if (record.state() == SkipRecord.State.PROPOSED) {
                throw new AdminException(
                        "REFUSED",
                        "the skip of entry " + record.lsn() + " of shard " + shard.shard()
                                + " is not decided yet; finish it first with 'quorate shards skip'");
            }
            if (record.state() == SkipRecord.State.DECIDED) {
                calls.call(member, SkipOps.SETTLE, SkipOps.Mark.of(record, member.id()), STEP);
                told.add(record.lsn());
            }
        }
        return told;
    }
}
