package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.concurrent.PeriodicWork;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.lineage.Family.Promotion;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.ship.NoteLink;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the lineage of one serving node: records it, spreads it, and fences the primaries that have a successor. Thread-safe. */
public final class LineageKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LineageKeeper.class);
    private static final long TICK_MILLIS = 500;

    /** How long silent nodes delay a start or a command. The calls to them continue. */
    static final long WAIT_MILLIS = 3000;

    /** What was decided for a replica, which holds while its family and history stay the same. */
    private record Verdict(Family family, LogHistory history, boolean hasPartners, Optional<String> refusal) {}

    /**
     * The shard that has replaced a former primary.
     *
     * @param target where its nodes are
     * @param common the last entry of the former primary that it can have
     * @param intact false if it was removed since, even if it was created again
     * @param removed whether it was removed, and has not held the log since
     * @param split whether it was split, so that its halves take the writes
     */
    public record Successor(Side side, ShipTarget target, Lsn common, boolean intact, boolean removed, boolean split) {}

    private final ClusterId cluster;
    private final ShardHost host;
    private final LineageStore store;
    private final LocalFamilies local;
    private final LineageSpread spread;
    private final PartnerCalls partners;
    private final FamilyNotes notes;
    private final LineageReports reports;
    private final ExecutorService threads;
    private final Map<ShardId, Verdict> verdicts = new ConcurrentHashMap<>();

    /** The count of {@link NodeAuthority#awakenings} for which all partners have been asked. */
    private final AtomicLong informedAt = new AtomicLong(-1);

    /** The count for which asking has begun. Only the ticks use it. */
    private long askedAt = -1;

    private volatile Optional<Consumer<PossibleLoss>> losses = Optional.empty();

    /** Reads the stored lineage, and fences the host's replicas by it. Call it before the host listens. */
    public LineageKeeper(
            ClusterId cluster, Peer self, Path directory, ShardHost host, Function<String, NoteLink> connect)
            throws IOException {
        this.cluster = cluster;
        this.host = host;
        this.store = new LineageStore(directory);
        store.load();
        this.threads = host.executors().threads().cachedPool(self.id().node() + "-lineage", Stop.INTERRUPT);
        this.local = new LocalFamilies(cluster, self.address(), host, store);
        this.partners = new PartnerCalls(cluster, store, connect, threads);
        this.notes = new FamilyNotes(cluster, store, local);
        this.reports = new LineageReports(store, local, partners);
        PeerTransport transport = host.transportOf(LineageSpread.PROTOCOL);
        this.spread = new LineageSpread(
                store,
                transport,
                () -> host.addresses().peers().stream()
                        .filter(peer -> !peer.id().equals(self.id()))
                        .toList(),
                host.executors().workers(),
                this::refresh);
        transport.serve(spread);
        host.authority().restrict(this::refusal);
    }

    /**
     * Begins the periodic work, which ends with the host.
     *
     * @param recorder makes a loss durable, or throws an {@link AdminException}
     */
    public void start(Consumer<PossibleLoss> recorder) {
        losses = Optional.of(recorder);
        tick();
        NodeExecutors executors = host.executors();
        PeriodicWork.handOff(
                executors.scheduler(), executors.workers(), "the check of lineage", this::tick, TICK_MILLIS);
    }

    public FamilyNotes notes() {
        return notes;
    }

    public LineageAdoption adoption() {
        return new LineageAdoption(cluster, store, local, partners, spread);
    }

    public FamilySchedules schedules() {
        return new FamilySchedules(store, local);
    }

    private void refresh() {
        local.recordAll();
        store.flush();
    }

    private synchronized void tick() {
        if (threads.isShutdown()) {
            return;
        }
        local.declareLosses();
        refresh();
        long awakenings = host.authority().awakenings();
        if (askedAt != awakenings) {
            askedAt = awakenings;
            CompletableFuture.allOf(spread.exchange(true), partners.callNow(local.served()))
                    .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> informedAt.accumulateAndGet(awakenings, Math::max));
        }
        if (informedAt.get() == awakenings) {
            store.keys().forEach(local::obey);
        }
        spread.spread();
        partners.callDue(local.served());
        store.keys().forEach(key -> local.led(key).ifPresent(this::recordLosses));
    }

    /** Records what a promoted shard has lost with its predecessor. If that fails, the next check tries again. */
    private void recordLosses(HostedShard replica) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        Declarations declared = new Declarations(member, familyOf(member));
        List<PossibleLoss> due = declared.dueLosses(System.currentTimeMillis());
        if (due.isEmpty() || losses.isEmpty()) {
            return;
        }
        try {
            due.forEach(losses.get());
            update(replica, (same, family) -> declared.withLossesReported(System.currentTimeMillis()));
        } catch (AdminException e) {
            log.warn(
                    "[{}] cannot record what it lacks of its predecessor yet: {}",
                    member.side().shard(),
                    e.getMessage());
        }
    }

    /** Refuses a primary that has a successor, or that may have missed one while its node did not run. */
    private Optional<String> refusal(HostedShard replica) {
        if (store.isEmpty() || replica.ordering() != Ordering.TOTAL) {
            return Optional.empty();
        }
        FamilyMember member = LocalFamilies.memberOf(replica);
        Family family = familyOf(member);
        if (member.standby() || family == Family.EMPTY) {
            return Optional.empty();
        }
        ShardId shard = member.descriptor().shard();
        Verdict verdict = verdicts.get(shard);
        if (verdict == null || verdict.family() != family || verdict.history() != member.history()) {
            verdict = new Verdict(
                    family,
                    member.history(),
                    !family.partnersOf(member.side()).isEmpty(),
                    member.successor(family)
                            .map(it -> "shard " + shard + " is fenced: " + it.side() + " was promoted"));
            verdicts.put(shard, verdict);
        }
        return verdict.hasPartners() && informedAt.get() != host.authority().awakenings()
                ? Optional.of("this node has just started or resumed, and is asking whether a standby of shard " + shard
                        + " was promoted")
                : verdict.refusal();
    }

    private Family familyOf(FamilyMember member) {
        return member.key().map(store::get).orElse(Family.EMPTY);
    }

    /** Records a replica's role now, as before its deletion. Blocking. */
    public void record(HostedShard replica) {
        boolean leads = replica.status().leads();
        // A follower may lag, so its word does not end a guard.
        update(
                replica,
                (member, family) -> leads || member.guard().needsLease() || !member.wasGuarded(family)
                        ? member.recordIn(family, System.currentTimeMillis())
                        : family);
    }

    /** Records that a standby has promoted itself. That replaces its primary even if the notice of a detachment was arriving. Blocking. */
    public void promotedItself(HostedShard replica) {
        update(replica, (member, family) -> member.takeOver(family, System.currentTimeMillis()));
    }

    /**
     * Records an operator's promotion, and tells the other sides if they can be reached. Blocking.
     *
     * @return what the shard lacks of its predecessor
     */
    public List<String> promoted(HostedShard replica) {
        Optional<FamilyKey> key =
                update(replica, (member, family) -> member.recordIn(family, System.currentTimeMillis()));
        if (key.isEmpty()) {
            return List.of();
        }
        recordLosses(replica);
        Optional<String> schedule = schedules().noteOn(key.get()); // The metadata leader takes it over once it hears.
        exchange(key.get(), false);
        List<String> notes = new ArrayList<>(new Declarations(LocalFamilies.memberOf(replica), store.get(key.get()))
                .notCarriedOver(DeclaredVoters.among(replica.status().peers()), LocalFamilies.receiversOf(replica)));
        schedule.ifPresent(note -> notes.add(note + "; run 'quorate backup schedule' with a new place"));
        promotedNeighborOf(replica)
                .ifPresent(other ->
                        notes.add("shard " + other + " was promoted in place of the same primary, and is not fenced"));
        return notes;
    }

    /** Returns why a standby must not be promoted: its successor was split, and a half answers that it takes writes. Blocking. */
    public Optional<String> objectionToPromotion(HostedShard replica) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        Optional<Successor> split = successorOf(replica).filter(successor -> member.standby() && successor.split());
        if (split.isEmpty()) {
            return Optional.empty();
        }
        Side side = split.get().side();
        FamilyKey key = member.key().orElseThrow();
        // The halves may have been restored in another cluster.
        List<Side> sides = Stream.concat(Stream.of(side), store.get(key).partnersOf(member.side()).stream())
                .toList();
        boolean halves =
                local.seesHalfOf(key) || partners.anyAnswers(key, sides, FamilyNote.Answer::seesHalf, WAIT_MILLIS);
        return Optional.of(side + " took its place, and was split since; its halves take the writes, and nothing can"
                        + " fence them. To continue here instead, demote or remove them first")
                .filter(why -> halves);
    }

    /** Asks the other sides for news, and acts on it, before a standby promotes itself. Blocking. */
    public void askBeforeTakeover(HostedShard replica) {
        LocalFamilies.memberOf(replica).key().filter(store::has).ifPresent(key -> {
            exchange(key, false);
            await(local.obey(key).copy(), WAIT_MILLIS);
        });
    }

    /** Tells the standbys that a shard now has striped files, if they can be reached. Blocking. */
    public void gotFiles(HostedShard replica) {
        update(replica, (member, family) -> LocalFamilies.declared(family, replica))
                .ifPresent(key -> exchange(key, false));
    }

    /** Ends the finding about a standby that has no slot here, and returns whether one has this name. Blocking. */
    public boolean giveUp(HostedShard replica, String name) {
        if (replica.ordering() != Ordering.TOTAL || !reports.giveUp(replica, name)) {
            return false;
        }
        store.flush();
        await(spread.exchange(false), WAIT_MILLIS);
        return true;
    }

    /** Records that a slot was dropped, and tells its standby if that can be reached. Blocking. */
    public void dropped(HostedShard replica, String slot) {
        // The periodic check may have recorded the drop first, so a family that stays the same can still have news.
        update(replica, (member, family) -> member.detach(family, slot))
                .filter(key -> LocalFamilies.memberOf(replica).awaitsDetachment(store.get(key), slot))
                .ifPresent(key -> exchange(key, false));
    }

    /** Changes the family of a replica, if it has one, and returns its key. */
    private Optional<FamilyKey> update(HostedShard replica, BiFunction<FamilyMember, Family, Family> change) {
        if (replica.ordering() != Ordering.TOTAL) {
            return Optional.empty();
        }
        FamilyMember member = LocalFamilies.memberOf(replica);
        Optional<FamilyKey> key = member.key().filter(store::has);
        key.ifPresent(it -> {
            store.update(it, family -> local.withSite(change.apply(member, family), it));
            store.flush();
        });
        return key;
    }

    private void exchange(FamilyKey key, boolean all) {
        await(CompletableFuture.allOf(spread.exchange(all), partners.callNow(List.of(key))), WAIT_MILLIS);
        store.flush();
    }

    static void await(CompletableFuture<Void> calls, long millis) {
        calls.completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
    }

    /**
     * Asks the other sides before a restored shard takes writes. Blocking.
     *
     * @return why it must stay a standby until an operator promotes it
     */
    public Optional<String> holdRestored(HostedShard replica) {
        FamilyMember restored = LocalFamilies.memberOf(replica);
        if (!restored.standby() || restored.key().isEmpty()) {
            return Optional.empty();
        }
        if (!store.has(restored.key().get())) {
            await(spread.exchange(true), WAIT_MILLIS);
        }
        record(replica);
        restored.key().filter(store::has).ifPresent(key -> exchange(key, true));
        Optional<String> obstacle = restored.restoreObstacle(familyOf(restored));
        if (obstacle.isPresent()) {
            update(replica, (member, family) -> member.withPresence(family, true, System.currentTimeMillis()));
        }
        return obstacle.map(new FamilyFindings(restored, familyOf(restored))::describeHeld);
    }

    /** Returns true if a shard and another log are independent of each other, so that neither has taken the other's place. */
    public boolean isSeparateFrom(HostedShard replica, LogHistory other) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        return familyOf(member).areSeparate(member.history(), other);
    }

    /** Returns true if a restore has left this shard a standby. */
    public boolean isHeld(HostedShard replica) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        return member.isHeld(familyOf(member));
    }

    /** Returns the findings of the families of this node's shards. */
    public List<ClusterFinding> findings() {
        List<ClusterFinding> findings = new ArrayList<>(reports.findings());
        if (host.find(ShardId.METADATA)
                .filter(replica -> replica.status().leads())
                .isPresent()) {
            findings.addAll(schedules().findings());
        }
        return findings;
    }

    /** Returns the other standby in this cluster that has taken the place of a standby's primary. */
    public Optional<ShardId> promotedNeighborOf(HostedShard standby) {
        return reports.neighborsOf(standby).promoted();
    }

    /** Returns true if a standby must leave an automatic promotion to another one in this cluster. */
    public boolean mustYield(HostedShard standby) {
        return reports.neighborsOf(standby).mustYield();
    }

    /** Returns whether this is a standby that a primary in another cluster has attached, and not detached since. */
    public boolean isAttached(HostedShard replica) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        return member.armedLink(familyOf(member)).isPresent();
    }

    /** Returns the shard in another cluster that has replaced this one, if it is known. */
    public Optional<Successor> successorOf(HostedShard replica) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        return successorOf(member, familyOf(member));
    }

    static Optional<Successor> successorOf(FamilyMember member, Family family) {
        return member.successor(family)
                .filter(promotion -> !family.addressesOf(promotion.side()).isEmpty())
                .map(promotion -> successor(member, family, promotion));
    }

    private static Successor successor(FamilyMember member, Family family, Promotion promotion) {
        Optional<Family.Presence> now = family.presenceOf(promotion.side());
        boolean intact =
                now.filter(it -> it.removedUpTo() >= promotion.generation()).isEmpty();
        return new Successor(
                promotion.side(),
                new ShipTarget(
                        family.addressesOf(promotion.side()),
                        Optional.of(promotion.side().shard()),
                        Compression.NONE),
                member.history().branchPoint(promotion.history()),
                intact,
                now.filter(Family.Presence::isRemoved).isPresent(),
                FamilyMember.isSplit(family, promotion));
    }

    /** Returns all that the cluster's reachable nodes know. Blocking. */
    public Lineage all() {
        local.recordAll();
        await(spread.exchange(true), WAIT_MILLIS);
        return store.all();
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
        store.close();
    }
}
