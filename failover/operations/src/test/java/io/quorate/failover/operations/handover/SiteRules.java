package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.SafetyRules.Rule;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.node.lineage.core.Endings;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the clients and the operator of several sites were told, and the five rules for it. */
final class SiteRules {
    final Set<String> acknowledged = new TreeSet<>();

    /** The keys whose loss a command's output or a finding has announced, and those that the operator gave up. */
    final Set<String> announced = new HashSet<>();

    /** The standbys that the operator has attached, and has not given up. */
    final Set<ModelReplica> standbys = new LinkedHashSet<>();

    /** A restore fences nothing, so from then on two writable sides may be reported instead. */
    boolean restored;

    private final ModelSites sites;
    private final Set<String> files = new TreeSet<>();

    /** The shard and the keys of each promotion, in their order. */
    private final List<Map.Entry<ModelReplica, ModelReplica.Range>> promotions = new ArrayList<>();

    private Set<String> stored = Set.of();

    SiteRules(ModelSites sites) {
        this.sites = sites;
    }

    private Set<String> storedIn(Predicate<ModelReplica> counts) {
        Set<String> keys = new HashSet<>();
        for (ModelSite site : sites.all) {
            if (!site.lost) {
                keys.addAll(site.kept);
                site.all().stream()
                        .filter(counts)
                        .forEach(replica -> replica.shard().rows.stream()
                                .filter(replica.range::has)
                                .forEach(keys::add));
            }
        }
        return keys;
    }

    /** A fault, or a command that says that it gives up data, may have taken the last copy of a key. */
    void acceptDestruction() {
        Set<String> inUse = storedIn(replica -> !replica.isCopy);
        acknowledged.stream().filter(key -> !inUse.contains(key)).forEach(announced::add);
        stored = storedIn(replica -> true);
    }

    void checkNothingDeleted() {
        Set<String> now = storedIn(replica -> true);
        for (String key : acknowledged) {
            Rule.LAST_COPY_IS_KEPT.check(
                    now.contains(key) || announced.contains(key) && !stored.contains(key),
                    () -> "the last copy of " + key + " was deleted");
        }
        stored = now;
    }

    /** A promotion, a recovery and a restore each say with which entry the shard goes on. */
    void announceWhatItLacks(ModelReplica replica) {
        acknowledged.stream()
                .filter(key -> replica.range.has(key) && !replica.shard().rows.contains(key))
                .forEach(announced::add);
    }

    /** The operator has given a standby up, by a step which says that this may give up data. */
    void giveUpWhatOnlyItHas(ModelReplica standby, ModelReplica primary) {
        standby.shard().rows.stream()
                .filter(key -> !primary.shard().rows.contains(key))
                .forEach(announced::add);
    }

    void acknowledgeFile(String name) {
        files.add(name);
    }

    /**
     * The output of a promotion covers only the entries that did not arrive, so a file before those needs a finding.
     *
     * @param silent whether it followed another cluster, and has recorded no loss
     */
    void checkFilesAfterPromotion(ModelReplica promoted, boolean silent) {
        Set<String> missing = new TreeSet<>(files);
        missing.retainAll(promoted.shard().rows);
        missing.removeAll(promoted.files);
        Rule.NO_SILENT_LOSS.check(
                missing.isEmpty() || !silent, () -> promoted + " lacks the files " + missing + ", and does not say so");
        files.removeAll(missing);
    }

    /** The operator has dropped or removed these. */
    void giveUpFiles(Set<String> names) {
        files.removeAll(names);
    }

    void promoted(ModelReplica replica) {
        standbys.remove(replica);
        replica.waits = false;
        sites.arbiter.overrule(replica);
        if (!replica.isCopy) {
            promotions.add(Map.entry(replica, replica.range));
            replica.promotion = promotions.size();
        }
    }

    /** Only a later promotion may stop a primary. A split, a restore and a recovery are none. */
    void checkNoWrongFence() {
        for (ModelReplica replica : sites.replicas()) {
            Rule.ONE_WRITABLE_SIDE.check(
                    !replica.isFormerPrimary()
                            || replica.isCopy && !replica.site.isForeign
                            || !replica.site.isForeign
                                    && promotions.stream()
                                            .skip(replica.promotion)
                                            .anyMatch(later -> later.getKey() != replica),
                    () -> replica + " is fenced, although no other side was promoted after it");
        }
    }

    void checkLeases() {
        List<ModelReplica> writers = sites.arbiter.writersWithoutLease();
        Rule.ONE_WRITABLE_SIDE.check(writers.isEmpty(), () -> writers + " take writes after the arbiter's vote");
    }

    /** Two standbys of one primary cannot agree without it, so the second must not promote itself. */
    void checkNoTwinWasPromoted(ModelReplica standby) {
        Optional<Side> primary = primaryOf(standby);
        Rule.ONE_WRITABLE_SIDE.check(
                standby.site.all().stream()
                        .noneMatch(other -> other.servesClients()
                                && other.slotTo(standby).isEmpty()
                                && other.promotion > 0
                                && primary.isPresent()
                                && primary.equals(primaryOf(other))
                                && other.attachedAfter == standby.attachedAfter
                                && other.promotion > standby.attachedAfter
                                && !standby.shard()
                                        .history()
                                        .equals(other.shard().history())),
                () -> standby + " promotes itself beside another standby of its primary");
    }

    private static Optional<Side> primaryOf(ModelReplica standby) {
        return standby.neighbors()
                .own()
                .linkOf(standby.member().side())
                .map(link -> link.attachment().primary());
    }

    int promotionCount() {
        return promotions.size();
    }

    private static boolean reports(ModelSite site, ModelSite other) {
        return site.lineage.findings().stream()
                .anyMatch(finding ->
                        finding.code() == Code.TWO_SIDES && finding.message().contains(other.cluster.id.toString()));
    }

    /** Checks the sides that take writes once all messages have arrived. */
    void checkSettled() {
        for (ModelReplica half : sites.replicas()) {
            Rule.ONE_WRITABLE_SIDE.check(
                    half.range != ModelReplica.Range.ALL
                            || half.site.all().stream()
                                    .noneMatch(old -> old.shard().isSealed()
                                            && old.slotTo(half)
                                                    .filter(slot -> slot.introduced)
                                                    .isPresent()),
                    () -> "a sealed shard has filled " + half + " with all keys");
        }
        List<ModelReplica> primaries =
                sites.replicas().stream().filter(ModelReplica::isPrimary).toList();
        checkNoFalseRival(primaries);
        for (ModelReplica one : primaries) {
            for (ModelReplica other : primaries) {
                if (one.site != other.site && !one.isCopy && one.site.reaches(other.site)) {
                    checkPair(one, other);
                }
            }
        }
    }

    /** A restored side does not know which keys it has, and the standby of a fenced half still hears that, so both may report too much. */
    private void checkNoFalseRival(List<ModelReplica> primaries) {
        if (restored
                || sites.replicas().stream()
                        .anyMatch(half -> half.isFormerPrimary()
                                && half.range != ModelReplica.Range.ALL
                                && !half.receivers().isEmpty())) {
            return;
        }
        for (ModelSite site : sites.running()) {
            Rule.THERE_IS_A_WAY_ON.check(
                    haveRivals(site, primaries)
                            || site.lineage.findings().stream().noneMatch(finding -> finding.code() == Code.TWO_SIDES),
                    () -> site + " has no rival, but reports " + site.lineage.findings());
        }
    }

    private static boolean haveRivals(ModelSite site, List<ModelReplica> primaries) {
        return primaries.stream()
                .filter(own -> own.site == site)
                .anyMatch(own ->
                        primaries.stream().anyMatch(other -> other.site != site && other.range.overlaps(own.range)));
    }

    private void checkPair(ModelReplica one, ModelReplica other) {
        if (other.site.isForeign) {
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    !other.successors.contains(one) || reports(one.site, other.site),
                    () -> one + " does not report " + other + ", which came back empty");
        } else if (other.isDrill && other.site.all().size() == 1) {
            Rule.THERE_IS_A_WAY_ON.check(
                    !reports(one.site, other.site),
                    () -> one + " takes the copy of a drill for a second writable side");
        } else if (!other.isCopy
                && one.range.overlaps(other.range)
                && (!restored || knows(one, other) || knows(other, one))) {
            Rule.ONE_WRITABLE_SIDE.check(
                    reports(one.site, other.site) || reports(other.site, one.site),
                    () -> one + " and " + other + " have met, and both take writes");
            Rule.ONE_WRITABLE_SIDE.check(
                    restored,
                    () -> one + " and " + other + " both take writes, although a promotion decides between them");
        }
    }

    /** Returns true if the family of a shard, or of one that was split or replaced in its cluster, has the other as a side. */
    private static boolean knows(ModelReplica one, ModelReplica other) {
        Neighbors neighbors = one.neighbors();
        Stream<ShardId> predecessors = neighbors.predecessors().stream()
                .filter(shard -> new Endings(neighbors.families().get(shard))
                        .isSuccessorOf(
                                new Side(one.site.cluster.id, shard),
                                one.shard().history()));
        return Stream.concat(Stream.of(one.id), predecessors)
                .flatMap(shard -> neighbors.families().getOrDefault(shard, Family.EMPTY).sites().stream())
                .anyMatch(site -> site.side().equals(other.member().side()));
    }

    /** The notice about an idle standby says that it may have writes which the successor lacks. */
    private static boolean namesAsLeftBehind(ModelReplica replica, String key) {
        return replica.shard().rows.contains(key)
                && replica.site.lineage.findings().stream()
                        .anyMatch(finding -> finding.code() == Code.STANDBY_IDLE
                                && finding.shard().equals(replica.id.value()));
    }

    /** Checks what the status promises once no site has a finding. A key has no primary if the operator has removed or demoted that. */
    void checkHealthy() {
        List<ModelReplica> writable =
                sites.replicas().stream().filter(ModelReplica::servesClients).toList();
        for (String key : acknowledged) {
            List<ModelReplica> owners =
                    writable.stream().filter(replica -> replica.range.has(key)).toList();
            Rule.NO_SILENT_LOSS.check(
                    announced.contains(key)
                            || owners.isEmpty()
                            || owners.stream()
                                    .anyMatch(replica -> replica.shard().rows.contains(key))
                            || sites.running().stream().anyMatch(site -> site.kept.contains(key))
                            || sites.replicas().stream().anyMatch(replica -> namesAsLeftBehind(replica, key)),
                    () -> "no primary has " + key + ", and nothing has said so");
        }
        for (ModelReplica standby : standbys) {
            List<ModelReplica> owners = writable.stream()
                    .filter(replica -> replica.range == standby.range)
                    .toList();
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    !standby.exists()
                            || owners.isEmpty()
                            || owners.stream()
                                    .anyMatch(replica -> replica.shard().entries.equals(standby.shard().entries)),
                    () -> "all sites are healthy, but the standby " + standby + " receives nothing");
        }
    }
}
