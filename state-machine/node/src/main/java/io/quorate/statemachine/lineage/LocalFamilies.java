package io.quorate.statemachine.lineage;

import io.quorate.statemachine.authority.Ruling;
import io.quorate.statemachine.authority.ShardFact;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.ShardFencing;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.lineage.Family.Promotion;
import io.quorate.statemachine.lineage.Family.Site;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.ship.ArchiveTarget;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the state of this node's replicas in their families, and carries out what the families demand of them. Thread-safe; never blocks. */
final class LocalFamilies {
    private static final Logger log = LoggerFactory.getLogger(LocalFamilies.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterId cluster;
    private final String address;
    private final ShardHost host;
    private final LineageStore store;
    private final Map<FamilyKey, CompletableFuture<Void>> changes = new ConcurrentHashMap<>();

    LocalFamilies(ClusterId cluster, String address, ShardHost host, LineageStore store) {
        this.cluster = cluster;
        this.address = address;
        this.host = host;
        this.store = store;
    }

    static FamilyMember memberOf(HostedShard replica) {
        FollowedLog.Standing standing = replica.shipping().standing();
        return new FamilyMember(
                replica.descriptor(),
                standing.standby(),
                standing.guard(),
                standing.history(),
                standing.fork().filter(last -> standing.succeeded()));
    }

    Side sideOf(FamilyKey key) {
        return new Side(cluster, key.shard());
    }

    /** Returns this node's replica of a Raft or Paxos shard, unless the facts rule it out. */
    Optional<HostedShard> replica(ShardId shard) {
        return host.find(shard)
                .filter(replica ->
                        replica.ordering() == Ordering.TOTAL && host.authority().rule(replica) == Ruling.SERVE);
    }

    Optional<HostedShard> replica(FamilyKey key) {
        return replica(key.shard()).filter(replica -> memberOf(replica).key().equals(Optional.of(key)));
    }

    Optional<HostedShard> led(FamilyKey key) {
        return replica(key).filter(replica -> replica.status().leads());
    }

    List<HostedShard> allLed() {
        return host.all().stream()
                .flatMap(any -> replica(any.descriptor().shard()).stream())
                .filter(replica -> replica.status().leads())
                .toList();
    }

    /** Returns the families whose partners this node calls. The metadata's nodes call for all, including those of removed shards. */
    List<FamilyKey> served() {
        boolean all = host.find(ShardId.METADATA).isPresent();
        return store.keys().stream()
                .filter(key -> all || host.find(key.shard()).isPresent())
                .toList();
    }

    ShardRole roleOf(FamilyKey key) {
        return replica(key)
                .filter(replica -> replica.status().leader().isPresent())
                .map(replica -> {
                    FamilyMember member = memberOf(replica);
                    boolean fenced = replica.shipping().fencing().isFenced()
                            || member.successor(store.get(key)).isPresent();
                    return member.standby() || fenced ? ShardRole.STANDBY : ShardRole.PRIMARY;
                })
                .orElse(ShardRole.NONE);
    }

    /** Returns true if a shard was split or replaced within the cluster, and this node has a successor of it that takes writes. */
    boolean servesHeirOf(FamilyKey key) {
        return heirsOf(store.get(key), endedSidesOf(key))
                .anyMatch(heir -> !memberOf(heir).standby());
    }

    /** Returns the split or replaced sides whose successors this cluster may serve. One that never had the shard has restored those of another. */
    private List<Side> endedSidesOf(FamilyKey key) {
        Family family = store.get(key);
        return (family.presenceOf(sideOf(key)).isPresent()
                        ? Stream.of(sideOf(key))
                        : family.sites().stream().map(Site::side))
                .filter(side -> family.isSplit(side) || family.isReplaced(side))
                .toList();
    }

    /**
     * Gives each successor of a split or replaced shard a family, even if it has no standby, so that its restored copies and their successors
     * stay in touch with it. A backup of release 0.4 has no such family, so a cluster that has restored one adds the original.
     */
    private void foundFamiliesOfHeirs(FamilyKey key) {
        Family family = store.get(key);
        List<Side> ended = family.siteOf(sideOf(key)).isPresent() ? endedSidesOf(key) : List.of();
        List<FamilyMember> heirs = heirsOf(family, ended)
                .filter(heir -> heir.status().leads())
                .map(LocalFamilies::memberOf)
                .filter(heir -> !heir.standby() && !store.has(heir.key().orElseThrow()))
                .toList();
        for (FamilyMember heir : heirs) {
            List<Site> originals = ended.stream()
                    .filter(side -> !side.cluster().equals(cluster) && family.isHeirOf(side, heir.history()))
                    .flatMap(side -> family.siteOf(side).stream())
                    .map(site ->
                            new Site(new Side(site.side().cluster(), heir.side().shard()), 0, site.addresses()))
                    .toList();
            FamilyKey own = heir.key().orElseThrow();
            store.update(
                    own, known -> originals.stream().reduce(recorded(known, own, heir), Family::with, Family::merge));
        }
    }

    /** Returns true if this node has a half of any side's shard that takes writes, or whose primary has just been heard, as after a switchover. */
    boolean seesHalfOf(FamilyKey key) {
        Family family = store.get(key);
        List<Side> split =
                family.sites().stream().map(Site::side).filter(family::isSplit).toList();
        return heirsOf(family, split)
                .anyMatch(half -> !memberOf(half).standby()
                        || half.shipping()
                                .silence()
                                .filter(silence -> silence.compareTo(TIMEOUT) < 0)
                                .isPresent());
    }

    private Stream<HostedShard> heirsOf(Family family, List<Side> sides) {
        return sides.isEmpty()
                ? Stream.empty()
                : host.all().stream()
                        .flatMap(any -> replica(any.descriptor().shard()).stream())
                        .filter(heir -> sides.stream()
                                .anyMatch(side ->
                                        family.isHeirOf(side, memberOf(heir).history())));
    }

    /** Returns where a shard's slots ship its log to. */
    static List<ShipTarget> receiversOf(HostedShard replica) {
        return replica.slots().stream()
                .map(status -> status.slot().target())
                .filter(target -> !target.isEmpty() && !ArchiveTarget.isOne(target))
                .map(ShipTarget::parse)
                .toList();
    }

    /** Adds a primary's voters and files. A leader that is still replaying its log may not see them all. */
    static Family declared(Family family, HostedShard replica) {
        if (replica.shipping().fencing().readyEpoch().isEmpty()) {
            return family;
        }
        return new Declarations(memberOf(replica), family)
                .withPrimary(
                        DeclaredVoters.among(replica.status().peers()),
                        UserFiles.hasAny(replica.objects()),
                        System.currentTimeMillis());
    }

    /** Declares the unacknowledged losses of the cluster's shards, if this node leads the metadata. It reads the disk. */
    void declareLosses() {
        Optional<HostedShard> metadata = host.find(ShardId.METADATA)
                .filter(replica -> !store.isEmpty()
                        && replica.shipping().fencing().readyEpoch().isPresent());
        if (metadata.isEmpty()) {
            return;
        }
        Map<ShardId, List<PossibleLoss>> losses;
        try {
            losses = MetadataShard.local(metadata.get()).list(LossOps.PREFIX).values().stream()
                    .map(json -> AdminJson.read(json, PossibleLoss.class))
                    .collect(Collectors.groupingBy(PossibleLoss::shard));
        } catch (AdminException unreadable) {
            return; // The status reports that, and the next check tries again.
        }
        for (FamilyKey key : store.keys()) {
            List<PossibleLoss> own = losses.getOrDefault(key.shard(), List.of());
            store.update(key, family -> Declarations.withLosses(family, sideOf(key), own, System.currentTimeMillis()));
        }
    }

    void recordAll() {
        for (HostedShard replica : host.served().active()) {
            // A guard needs a family even if the standby's release keeps none.
            if (replica.ordering() == Ordering.TOTAL
                    && replica.shipping().standing().guard().needsLease()) {
                memberOf(replica).key().filter(key -> !store.has(key)).ifPresent(key -> record(key, memberOf(replica)));
            }
        }
        boolean leadsMetadata = host.find(ShardId.METADATA)
                .filter(replica -> replica.status().leads())
                .isPresent();
        for (FamilyKey key : store.keys()) {
            record(key);
            foundFamiliesOfHeirs(key);
            // Only one node updates the addresses, because the address books of two may differ for a while.
            if (leadsMetadata && store.get(key).siteOf(sideOf(key)).isPresent()) {
                store.update(key, family -> withAddresses(family, key));
            }
        }
    }

    void record(FamilyKey key) {
        led(key).ifPresent(replica -> {
            record(key, memberOf(replica));
            store.update(key, family -> declared(family, replica));
        });
        store.update(key, family -> withRemoval(family, key));
    }

    void record(FamilyKey key, FamilyMember member) {
        store.update(key, family -> recorded(family, key, member));
    }

    Family recorded(Family family, FamilyKey key, FamilyMember member) {
        return withSite(member.recordIn(family, System.currentTimeMillis()), key);
    }

    /** Records that the shard which is being restored under a name, or else the next one, is an independent copy. */
    void markCopy(FamilyKey key) {
        long generation = Math.max(
                removedUpTo(key.shard()) + 1,
                host.find(key.shard())
                        .map(replica -> memberOf(replica).generation())
                        .orElse(1L));
        store.update(
                key,
                known -> Declarations.withRestoredCopy(
                        known, sideOf(key), generation, address, System.currentTimeMillis()));
    }

    /** Makes this cluster a side of the family, if it is none yet. */
    Family withSite(Family family, FamilyKey key) {
        return family.siteOf(sideOf(key)).isPresent() ? family : withAddresses(family, key);
    }

    private Family withAddresses(Family family, FamilyKey key) {
        List<String> addresses = Stream.concat(
                        Stream.of(address), host.addresses().peers().stream().map(Peer::address))
                .toList();
        Site site = new Site(sideOf(key), family.nextStamp(System.currentTimeMillis()), addresses);
        return family.siteOf(site.side()).map(Site::addresses).equals(Optional.of(site.addresses()))
                ? family
                : family.with(site);
    }

    private Family withRemoval(Family family, FamilyKey key) {
        return family.withRemoval(sideOf(key), removedUpTo(key.shard()));
    }

    private long removedUpTo(ShardId shard) {
        return host.authority()
                .facts()
                .of(shard)
                .map(fact -> fact.generation().created().value() - (fact.stage() == ShardFact.Stage.REMOVED ? 0 : 1))
                .orElse(0L);
    }

    /** Begins what a family demands of a shard that this node leads. The result never fails, and a failed change is due again. */
    CompletableFuture<Void> obey(FamilyKey key) {
        return changes.compute(
                key,
                (same, last) -> last != null && !last.isDone()
                        ? last
                        : led(key).map(replica -> obey(key, replica))
                                .orElseGet(() -> CompletableFuture.completedFuture(null))
                                .exceptionally(failure -> {
                                    log.info("[{}] cannot act on its lineage yet: {}", key.shard(), failure.toString());
                                    return null;
                                }));
    }

    private CompletableFuture<Void> obey(FamilyKey key, HostedShard replica) {
        FamilyMember member = memberOf(replica);
        Family family = store.get(key);
        Optional<Promotion> successor = member.successor(family).filter(promotion -> !member.standby());
        if (successor.isPresent()) {
            LogHistory continuation =
                    Timelines.continuation(member.history(), successor.get().history());
            return replica.shipping().demote(Optional.of(continuation), TIMEOUT).thenAccept(outcome -> {
                if (outcome instanceof AppendOutcome.Committed) {
                    log.warn(
                            "[{}] takes no more writes, because {} was promoted",
                            key.shard(),
                            successor.get().side());
                }
            });
        }
        if (!droppedLinks(key, replica).isEmpty()) {
            return replica.shipping().fencing().catchUp(TIMEOUT).thenRun(() -> droppedLinks(key, replica)
                    .forEach(link -> store.update(key, known -> known.with(link.at(Family.Stage.DETACHING)))));
        }
        // A leader that is still replaying its log may see a standby in a shard that was promoted.
        return member.dueConfirmation(family).isEmpty()
                ? CompletableFuture.completedFuture(null)
                : replica.shipping().fencing().catchUp(TIMEOUT).thenCompose(current -> standDown(key, replica));
    }

    private List<Link> droppedLinks(FamilyKey key, HostedShard replica) {
        Family family = store.get(key); // It is read first, because a slot exists before its link.
        return memberOf(replica)
                .droppedLinks(
                        family,
                        replica.slots().stream().map(slot -> slot.slot().name()).collect(Collectors.toSet()));
    }

    private CompletableFuture<Void> standDown(FamilyKey key, HostedShard replica) {
        FamilyMember member = memberOf(replica);
        Family family = store.get(key);
        Optional<Link> due = member.dueConfirmation(family);
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ShardFencing fencing = replica.shipping().fencing();
        fencing.stopWaitingForPrimary();
        // Without its guard, the standby neither begins nor continues a promotion through the arbiter.
        boolean dropsGuard = member.hasLostPrimary(family)
                && replica.shipping()
                        .standing()
                        .fork()
                        .isEmpty() // The guard of a former primary is that of its rejoin.
                && !member.guard().isAbsent()
                && !member.guard().needsLease();
        CompletableFuture<Boolean> disarmed = dropsGuard
                ? fencing.change(new ShardGuard.Swap(member.guard(), ShardGuard.ABSENT), TIMEOUT)
                        .thenApply(AppendOutcome.Committed.class::isInstance)
                : CompletableFuture.completedFuture(true);
        return disarmed.thenAccept(done -> {
            if (done && replica.shipping().standing().standby()) {
                store.update(key, known -> known.with(due.get()));
                log.info(
                        "[{}] gets no more entries from {}, and will not promote itself",
                        key.shard(),
                        due.get().attachment().primary());
            }
        });
    }
}
