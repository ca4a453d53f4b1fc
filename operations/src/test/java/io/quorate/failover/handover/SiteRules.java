package io.quorate.failover.handover;

import io.quorate.failover.handover.SafetyRules.Rule;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What the clients and the operator of several sites were told, and the five rules for it. */
final class SiteRules {
    final Set<String> acknowledged = new TreeSet<>();
    /** The keys whose loss a command's output or a finding has announced, and those that the operator gave up. */
    final Set<String> announced = new HashSet<>();
    /** The standbys that the operator has attached, and has not given up. */
    final Set<ModelSite> standbys = new LinkedHashSet<>();
    /** Empty after a restore or a split, which fence by other rules than the order of promotions. */
    Optional<ModelSite> promotedLast = Optional.empty();

    private final ModelSites sites;
    private final Set<String> files = new TreeSet<>();
    private Set<String> stored = Set.of();

    SiteRules(ModelSites sites) {
        this.sites = sites;
    }

    private Set<String> storedNow() {
        return storedAt(site -> true);
    }

    private Set<String> storedAt(Predicate<ModelSite> counts) {
        Set<String> keys = new HashSet<>();
        for (ModelSite site : sites.all) {
            if (!site.lost && counts.test(site)) {
                keys.addAll(site.kept);
                site.shards().forEach(shard -> keys.addAll(shard.rows));
            }
        }
        return keys;
    }

    /** A fault, or a command that says that it gives up data, may have taken the last copy of a key. */
    void acceptDestruction() {
        Set<String> inUse = storedAt(site -> !site.isCopy);
        acknowledged.stream().filter(key -> !inUse.contains(key)).forEach(announced::add);
        stored = storedNow();
    }

    void checkNothingDeleted() {
        Set<String> now = storedNow();
        for (String key : acknowledged) {
            Rule.LAST_COPY_IS_KEPT.check(
                    now.contains(key) || announced.contains(key) && !stored.contains(key),
                    () -> "the last copy of " + key + " was deleted");
        }
        stored = now;
    }

    /** A promotion, a recovery and a restore each say with which entry the shard goes on. */
    void announceWhatItLacks(ModelShard shard) {
        acknowledged.stream().filter(key -> !shard.rows.contains(key)).forEach(announced::add);
    }

    /** The operator has given a standby up, by a step which says that this may give up data. */
    void giveUpWhatOnlyItHas(ModelSite standby, ModelSite primary) {
        standby.shard().orElseThrow().rows.stream()
                .filter(key -> !primary.shard().orElseThrow().rows.contains(key))
                .forEach(announced::add);
    }

    void acknowledgeFile(String name) {
        files.add(name);
    }

    /** The output of a promotion covers only the entries that did not arrive, so a file before those needs a finding. */
    void checkFilesAfterPromotion(ModelSite site, int lossesBefore) {
        Set<String> missing = new TreeSet<>(files);
        missing.retainAll(site.shard().orElseThrow().rows);
        missing.removeAll(site.files);
        Rule.NO_SILENT_LOSS.check(
                missing.isEmpty() || site.losses.size() > lossesBefore,
                () -> site + " lacks the files " + missing + ", and does not say so");
        files.removeAll(missing);
    }

    /** The operator has dropped or removed these. */
    void giveUpFiles(Set<String> names) {
        files.removeAll(names);
    }

    void checkAfterContact(ModelSite one, ModelSite other) {
        boolean reported =
                sites.rivalsOf(one).contains(other) || sites.rivalsOf(other).contains(one);
        Rule.ONE_WRITABLE_SIDE.check(
                one.writable().isEmpty() || other.writable().isEmpty() || reported,
                () -> one + " and " + other + " have met, and both take writes");
    }

    /** The copy of a drill must not make its original look unhealthy. */
    void checkNoCopyIsARival() {
        for (ModelSite site : sites.running()) {
            Rule.THERE_IS_A_WAY_ON.check(
                    !site.isPrimary()
                            || site.isCopy
                            || sites.rivalsOf(site).stream().noneMatch(other -> other.isDrill),
                    () -> site + " takes the copy of a drill for a second writable side");
        }
    }

    void checkNoWrongFence() {
        promotedLast.ifPresent(site -> Rule.ONE_WRITABLE_SIDE.check(
                site.lost
                        || site.isCopy
                        || site.shard()
                                .flatMap(shard -> shard.standing().fork())
                                .isEmpty(),
                () -> site + " is fenced, although no other side was promoted after it"));
    }

    /** The notice about an idle standby says that it may have writes which the successor lacks. */
    private static boolean namesAsLeftBehind(ModelSite site, String key) {
        return site.shard().filter(shard -> shard.rows.contains(key)).isPresent()
                && site.lineage.reportsIdleStandby(site.replica());
    }

    /** Checks what the status promises once no site has a finding. */
    void checkHealthy() {
        List<ModelShard> writable = sites.running().stream()
                .flatMap(site -> site.writable().stream())
                .toList();
        if (writable.isEmpty()) {
            return; // The operator has removed or demoted the primary.
        }
        for (String key : acknowledged) {
            Rule.NO_SILENT_LOSS.check(
                    announced.contains(key)
                            || writable.stream().anyMatch(shard -> shard.rows.contains(key))
                            || sites.running().stream()
                                    .anyMatch(site -> site.kept.contains(key) || namesAsLeftBehind(site, key)),
                    () -> "no primary has " + key + ", and nothing has said so");
        }
        for (ModelSite standby : standbys) {
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    standby.lost
                            || writable.stream().noneMatch(shard -> shard.id.equals(ModelSite.SHARD))
                            || writable.stream()
                                    .anyMatch(shard ->
                                            shard.entries.equals(standby.shard().orElseThrow().entries)),
                    () -> "all sites are healthy, but the standby at " + standby + " receives nothing");
        }
    }
}
