package io.quorate.statemachine.node.lineage;

import static io.quorate.statemachine.node.lineage.LineageRunner.WAIT_MILLIS;
import static io.quorate.statemachine.node.lineage.LineageRunner.await;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.core.ArbiterLoss;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.LineageEvent;
import io.quorate.statemachine.node.lineage.core.LineageEvent.Tick;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.PrimaryFacts;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.statemachine.node.lineage.core.Successor;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lineage of one serving node, as its commands and its periodic work use it. Thread-safe. */
public final class LineageKeeper {
    /** What was decided for a replica, which holds while it and its families stay the same. */
    private record Verdict(Neighbors neighbors, boolean hasPartners, Optional<String> refusal) {}

    private final LineageStore store;
    private final LineagePort port;
    private final LineageRunner runner;
    private final Map<ShardId, Verdict> verdicts = new ConcurrentHashMap<>();

    /** The count of {@link LineagePort#awakenings} for which all partners have been asked. */
    private final AtomicLong informedAt = new AtomicLong(-1);

    /** The count for which asking has begun. Only the ticks use it. */
    private long askedAt = -1;

    public LineageKeeper(LineageStore store, LineagePort port) {
        this.store = store;
        this.port = port;
        this.runner = new LineageRunner(store, port);
    }

    public FamilyNotes notes() {
        return new FamilyNotes(runner);
    }

    public LineageAdoption adoption() {
        return new LineageAdoption(runner);
    }

    public FamilySchedules schedules() {
        return new FamilySchedules(runner);
    }

    /** Records the state of this node's replicas. Blocking. */
    void refresh() {
        for (ShardView replica : port.guardedReplicas()) {
            replica.member()
                    .key()
                    .filter(key -> !store.has(key))
                    .ifPresent(key -> runner.run(key.root(), new LineageEvent.Seen(replica)));
        }
        runner.runAll(Tick.OBSERVE);
        port.flush();
    }

    /** Does the periodic work; one thread at a time calls it. Blocking. */
    public void tick() {
        if (!store.isEmpty()) {
            port.openLosses()
                    .ifPresent(losses -> runner.runAll(new LineageEvent.LossesListed(losses.stream()
                            .collect(Collectors.groupingBy(
                                    PossibleLoss::shard,
                                    Collectors.mapping(PossibleLoss::message, Collectors.toList()))))));
        }
        refresh();
        long awakenings = port.awakenings();
        if (askedAt != awakenings) {
            askedAt = awakenings;
            CompletableFuture.allOf(port.exchange(true), runner.runAll(Tick.CALL_ALL))
                    .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> informedAt.accumulateAndGet(awakenings, Math::max));
        }
        if (informedAt.get() == awakenings) {
            runner.runAll(Tick.OBEY);
        }
        port.spread();
        runner.runAll(Tick.CALL_DUE);
        runner.runAll(Tick.REPORT_LOSSES);
    }

    /** Refuses a primary whose state forbids writes, or that may have missed a successor while its node did not run. It is quick. */
    public Optional<String> refusal(ShardView replica) {
        if (store.isEmpty()) {
            return Optional.empty();
        }
        Neighbors now = neighborsOf(replica);
        if (now.member().standby() || now.families().isEmpty()) {
            return Optional.empty();
        }
        ShardId shard = now.member().side().shard();
        Verdict verdict = verdicts.get(shard);
        if (verdict == null || !isSame(verdict.neighbors(), now)) {
            verdict = new Verdict(now, now.hasPartners(), now.refusal());
            verdicts.put(shard, verdict);
        }
        return verdict.hasPartners() && informedAt.get() != port.awakenings()
                ? Optional.of("this node has just started or resumed, and is asking whether a standby of shard " + shard
                        + " was promoted")
                : verdict.refusal();
    }

    private static boolean isSame(Neighbors one, Neighbors other) {
        return one.families() == other.families()
                && one.member().history() == other.member().history()
                && one.member().guard() == other.member().guard();
    }

    /** Returns a shard among its families, which gives its state and its successor. */
    public Neighbors neighborsOf(ShardView replica) {
        return runner.neighborsOf(replica.member());
    }

    /** Takes a step for the log of a replica, writes the result, and returns the key of its family if it has one. */
    private Optional<FamilyKey> report(LineageEvent.OfReplica event) {
        Optional<FamilyKey> key = event.replica().member().key();
        key.ifPresent(it -> runner.run(it.root(), event));
        port.flush();
        return key.filter(store::has);
    }

    /** Tells the cluster's nodes and the partners of these shards, if they can be reached. */
    private void announce(UUID root, List<ShardId> shards, boolean all) {
        List<CompletableFuture<Void>> calls = new ArrayList<>(List.of(port.exchange(all)));
        shards.forEach(shard -> calls.add(runner.run(root, new LineageEvent.Announce(shard))));
        await(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)), WAIT_MILLIS);
        port.flush();
    }

    private void announce(FamilyKey key, boolean all) {
        announce(key.root(), List.of(key.shard()), all);
    }

    /** Does not wait for an original that had no standby and has never answered, because a lost cluster would delay each restored shard. */
    private void announceUnlessAlone(FamilyKey key, boolean all) {
        Family family = store.get(key);
        boolean alone = family.links().isEmpty()
                && family.presences().stream()
                        .allMatch(presence -> presence.side().cluster().equals(port.cluster()));
        announce(key.root(), alone ? List.of() : List.of(key.shard()), all);
    }

    /** Records a replica's role now, as before its deletion. Blocking. */
    public void record(ShardView replica) {
        report(new LineageEvent.Seen(replica));
    }

    /** Records that a standby has promoted itself. Blocking. */
    public void promotedItself(ShardView replica) {
        report(new LineageEvent.Promoted(replica, true));
    }

    /**
     * Records an operator's promotion, and tells the other sides if they can be reached. Blocking.
     *
     * @return what the shard lacks of its predecessor
     */
    public List<String> promoted(ShardView replica) {
        Optional<FamilyKey> known = report(new LineageEvent.Promoted(replica, false));
        if (known.isEmpty()) {
            return List.of();
        }
        FamilyKey key = known.get();
        runner.run(key.root(), Tick.REPORT_LOSSES);
        Optional<String> schedule = schedules().noteOn(key); // The metadata leader takes it over once it hears.
        announce(
                key.root(),
                Stream.concat(Stream.of(key.shard()), neighborsOf(replica).predecessors().stream())
                        .toList(),
                false);

        Neighbors neighbors = neighborsOf(replica);
        List<String> notes = new ArrayList<>(new PrimaryFacts(neighbors.member(), neighbors.own())
                .notCarriedOver(replica.voters(), replica.receivers()));
        schedule.ifPresent(note -> notes.add(note + "; run 'quorate backup schedule' with a new place"));
        neighbors
                .promoted()
                .ifPresent(other ->
                        notes.add("shard " + other + " was promoted in place of the same primary, and is not fenced"));
        return notes;
    }

    /**
     * Records a possible loss for each cluster that may have taken writes beside a primary which an operator is about to demote. The demotion
     * ends the finding about the two sides, and nothing else would name the writes that stay behind. Blocking.
     *
     * @return the warnings for the operator
     */
    public List<String> beforeDemotion(ShardView replica) {
        FamilyMember member = replica.member();
        if (member.standby()) {
            return List.of();
        }
        Map<ClusterId, Side> rivals = new LinkedHashMap<>();
        possibleRivalsOf(member)
                .forEach(rival -> rivals.putIfAbsent(rival.side().cluster(), rival.side()));
        List<PossibleLoss> losses = rivals.values().stream()
                .map(rival -> LossOps.ofDemotion(
                        member.descriptor(),
                        member.history().life(),
                        rival.toString(),
                        port.now().wallMillis()))
                .toList();
        return losses.stream()
                .map(loss -> loss.message() + (port.record(loss) ? "" : ". 'quorate status' will not report this"))
                .toList();
    }

    private List<Partner> possibleRivalsOf(FamilyMember member) {
        return member.key()
                .map(key -> runner.log(key.root()).possibleRivalsOf(member))
                .orElse(List.of());
    }

    /** Returns true if a shard was demoted beside another side, which it can rejoin although that is not its successor. */
    public boolean hasYielded(ShardView replica) {
        return replica.member().isDemoted()
                && !possibleRivalsOf(replica.member()).isEmpty();
    }

    /** Returns true if a side to which a shard has yielded answers that it takes writes. Blocking. */
    public boolean hasWritableRival(ShardView replica) {
        return runner.writerAmong(possibleRivalsOf(replica.member())).isPresent();
    }

    /** Returns why a standby must not be promoted: because of a split, that would stop a newer side which takes writes. Blocking. */
    public Optional<String> objectionToPromotion(ShardView replica) {
        return runner.writerAmong(neighborsOf(replica).successorOfSplitPrimary())
                .map(
                        side -> side
                                + " has taken the place of its primary, and takes the writes. To continue here instead, demote or remove that first")
                .or(() -> objectionOfHalves(replica));
    }

    private Optional<String> objectionOfHalves(ShardView replica) {
        FamilyMember member = replica.member();
        Optional<Successor> split =
                neighborsOf(replica).successor().filter(successor -> member.standby() && successor.split());
        if (split.isEmpty()) {
            return Optional.empty();
        }
        Side side = split.get().side();
        FamilyKey key = member.key().orElseThrow();
        // The halves may have been restored in another cluster.
        List<Side> sides = Stream.concat(Stream.of(side), store.get(key).partnersOf(member.side()).stream())
                .toList();
        boolean halves = runner.log(key.root()).seesHalfOf(key.shard())
                || runner.anyAnswers(key, sides, FamilyNote.Answer::seesHalf);
        return Optional.of(
                        side
                                + " took its place, and was split since; its halves take the writes. To continue here instead, demote or remove them first")
                .filter(why -> halves);
    }

    /** Asks the other sides for news, and acts on it, before a standby promotes itself. Blocking. */
    public void askBeforeTakeover(ShardView replica) {
        replica.member().key().filter(store::has).ifPresent(key -> {
            announce(key, false);
            await(runner.run(key.root(), Tick.OBEY), WAIT_MILLIS);
        });
    }

    /** Tells the standbys that a shard now has striped files, if they can be reached. Blocking. */
    public void gotFiles(ShardView replica) {
        report(new LineageEvent.Seen(replica)).ifPresent(key -> announceUnlessAlone(key, false));
    }

    /** Ends the finding about a side that has no slot here, and returns whether one has this name. Blocking. */
    public boolean giveUp(ShardView replica, String name) {
        FamilyMember member = replica.member();
        if (member.key()
                .filter(key ->
                        !runner.log(key.root()).familiesNaming(member, name).isEmpty())
                .isEmpty()) {
            return false;
        }
        report(new LineageEvent.GivenUp(replica, name));
        runner.share();
        return true;
    }

    /** Records that a slot was dropped, and tells its standby if that can be reached. Blocking. */
    public void dropped(ShardView replica, String slot) {
        // The periodic check may have recorded the drop first, so a family that stays the same can still have news.
        report(new LineageEvent.SlotDropped(replica, slot)).ifPresent(key -> {
            if (replica.member().awaitsDetachment(store.get(key), slot)) {
                announce(key, false);
            } else if (new PrimaryFacts(replica.member(), store.get(key)).hasHadLocalStandby()) {
                runner.share();
            }
        });
    }

    /**
     * Lets a primary continue without the arbiter that a recovery has lost, if there is one. Blocking.
     *
     * @param force whether it continues even if its standby may still be promoted
     * @return the standby that forbids it
     */
    public Optional<Side> removeLostArbiter(ShardView replica, boolean force) {
        Neighbors neighbors = neighborsOf(replica);
        ArbiterLoss loss = new ArbiterLoss(neighbors.member(), neighbors.own());
        Optional<Side> obstacle =
                loss.unconfirmedStandby().filter(link -> !force).map(Link::standby);
        if (loss.exists() && obstacle.isEmpty()) {
            report(new LineageEvent.ArbiterRemoved(replica));
            runner.share();
        }
        return obstacle;
    }

    /**
     * Asks the other sides before a restored shard takes writes. Blocking.
     *
     * @return why it must stay a standby until an operator promotes it
     */
    public Optional<String> holdRestored(ShardView replica) {
        FamilyMember restored = replica.member();
        if (!restored.standby() || restored.key().isEmpty()) {
            return Optional.empty();
        }
        FamilyKey key = restored.key().get();
        if (!store.has(key)) {
            await(port.exchange(true), WAIT_MILLIS);
        }
        report(new LineageEvent.Seen(replica)).ifPresent(known -> announceUnlessAlone(known, true));
        Optional<String> obstacle = restored.restoreObstacle(store.get(key));
        if (obstacle.isPresent()) {
            report(new LineageEvent.Held(replica));
        }
        return obstacle.map(new FamilyFindings(restored, store.get(key))::describeHeld);
    }

    /** Returns true if a shard and another log are independent of each other, so that neither has taken the other's place. */
    public boolean isSeparateFrom(ShardView replica, LogHistory other) {
        Neighbors neighbors = neighborsOf(replica);
        return neighbors.own().areSeparate(neighbors.member().history(), other);
    }

    /** Returns the findings of the families of this node's shards. */
    public List<ClusterFinding> findings() {
        List<ClusterFinding> findings = new ArrayList<>(new LineageReports(runner).findings());
        if (port.leadsMetadata()) {
            findings.addAll(schedules().findings());
        }
        return findings;
    }

    /** Returns all that the cluster's reachable nodes know. Blocking. */
    public Lineage all() {
        refresh();
        await(port.exchange(true), WAIT_MILLIS);
        return store.all();
    }
}
