package io.quorate.failover.handover;

import static io.quorate.failover.handover.ModelSite.SHARD;

import io.quorate.failover.rejoin.ModelGate;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.lineage.Family;
import io.quorate.statemachine.lineage.LineageKeeper.Successor;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ModelProof;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The operator's commands on model sites. Each returns whether it was carried out. */
final class SiteCommands {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    /** A backup is kept away from all sites. */
    private record Backup(ModelSite origin, ModelShard content, Set<String> files, Family family) {}

    private final ModelSites sites;
    private final SiteRules rules;
    private Optional<Backup> backup = Optional.empty();
    private int serial;

    SiteCommands(ModelSites sites) {
        this.sites = sites;
        this.rules = sites.rules;
    }

    /** Returns the slot that ships to the standby, or else a name for a new one. */
    String slotFor(ModelSite primary, ModelSite standby) {
        return primary.shard().stream()
                .flatMap(shard -> shard.slots.values().stream())
                .filter(slot -> sites.at(slot.target.orElseThrow()) == standby)
                .map(slot -> slot.command.slot())
                .findAny()
                .orElseGet(() -> "slot" + ++serial);
    }

    boolean attach(ModelSite primary, ModelSite standby) {
        return attach(primary, standby, slotFor(primary, standby));
    }

    boolean write(ModelSite site) {
        return sites.write(site, (sites.world.oneIn(2) ? "a" : "z") + ++serial);
    }

    boolean putFile(ModelSite site) {
        if (!site.isPrimary() || site.isCopy) {
            return false;
        }
        String name = "file" + ++serial;
        site.shard().orElseThrow().write(name);
        site.files.add(name);
        if (site.files.size() == 1) {
            sites.callPartners(site);
        }
        rules.acknowledgeFile(name);
        return true;
    }

    /** Creates the standby if the other site has no shard. */
    boolean attach(ModelSite primary, ModelSite standby, String slot) {
        if (!primary.isPrimary()
                || primary.isCopy && (!standby.up || standby.shard().isPresent())
                || standby.lost
                || standby == primary
                || standby.wasSplit()) {
            return false;
        }
        ModelShard shard = primary.shard().orElseThrow();
        if (shard.slots.values().stream().anyMatch(known -> sites.at(known.target.orElseThrow()) == standby)) {
            return false;
        }
        if (standby.up && standby.shard().isEmpty()) {
            standby.cluster.create(SHARD, true);
            standby.isCopy = primary.isCopy;
        }
        ModelWorld.addSlot(
                shard,
                slot,
                new ShipTarget(List.of(standby.cluster.address), Optional.empty(), Compression.NONE).toString());
        sites.ship(primary, 100);
        if (!primary.isCopy
                && sites.isFed(standby)
                && shard.slots.containsKey(slot)
                && shard.slots.get(slot).introduced) {
            rules.standbys.add(standby);
        }
        return true;
    }

    boolean detach(ModelSite primary, String slot) {
        if (!primary.isPrimary() && primary.shard().filter(ModelShard::isSealed).isEmpty()) {
            return false;
        }
        ModelShard shard = primary.shard().orElseThrow();
        if (primary.lineage.giveUp(primary.replica(), slot)) {
            rules.standbys.removeIf(standby -> !sites.isFed(standby));
        } else if (!shard.slots.containsKey(slot)) {
            return false;
        }
        if (shard.slots.containsKey(slot)) {
            rules.standbys.remove(sites.at(shard.slots.get(slot).target.orElseThrow()));
            shard.changeSlot(SlotCommand.of(SlotCommand.Operation.DROP, slot));
            primary.lineage.dropped(primary.replica(), slot);
            sites.callPartners(primary);
        }
        return true;
    }

    /** Follows {@code StandbyOperations}. */
    boolean promote(ModelSite site) {
        boolean halvesAnswer = site.isStandby()
                && site.lineage
                        .successorOf(site.replica())
                        .filter(Successor::split)
                        .map(successor -> sites.at(successor.target()))
                        .filter(other -> site.reaches(other) && other.servesHalves())
                        .isPresent();
        return !halvesAnswer && takeOver(site, false);
    }

    /** Follows {@code StandbyTakeover}. */
    boolean promoteItself(ModelSite site) {
        if (!site.isStandby()
                || sites.isFed(site)
                || site.replica().standing().fork().isPresent()) {
            return false;
        }
        sites.callPartners(site);
        return site.lineage.isAttached(site.replica()) && takeOver(site, true);
    }

    private boolean takeOver(ModelSite site, boolean itself) {
        if (!site.isStandby()) {
            return false;
        }
        ModelShard shard = site.shard().orElseThrow();
        site.lineage.record(site.replica());
        LogHistory before = shard.history();
        int losses = site.losses.size();
        try {
            shard.promote(Inheritance.NOTHING);
        } catch (AdminException refused) {
            return false;
        }
        if (itself) {
            site.lineage.promotedItself(site.replica());
        }
        site.tick();
        rules.standbys.remove(site);
        site.isDrill |= site.lineage.isCopyOf(before, shard.history());
        site.isCopy |= site.isDrill;
        if (!site.isCopy) {
            rules.promotedLast = rules.promotedLast.map(earlier -> site);
            rules.announceWhatItLacks(shard);
            rules.checkFilesAfterPromotion(site, losses);
        }
        sites.callPartners(site);
        return true;
    }

    /** Detaches a standby that is in reach, promotes it, and attaches it again by mistake. */
    boolean drill(ModelSite primary, ModelSite standby) {
        sites.settle();
        String slot = slotFor(primary, standby);
        if (!primary.isPrimary() || !isShipping(primary, slot) || !detach(primary, slot)) {
            return false;
        }
        sites.settle();
        standby.isCopy = true;
        return promote(standby) && attach(primary, standby, slot);
    }

    private static boolean isShipping(ModelSite primary, String slot) {
        return primary.shard()
                .map(shard -> shard.slots.get(slot))
                .filter(found -> found.introduced)
                .isPresent();
    }

    boolean switchOver(ModelSite primary, ModelSite standby) {
        String slot = slotFor(primary, standby);
        if (!primary.isPrimary()
                || !primary.reaches(standby)
                || !isShipping(primary, slot)
                || !primary.files.isEmpty()) {
            return false;
        }
        boolean done = sites.run(
                standby,
                new StandbySwitchover(sites.portOf(primary), sites.portOf(standby), SHARD, line -> {})
                        .procedure(new StandbySwitchover.Request(slot, List.of(), false, MAX_PAUSE)));
        if (standby.shard().filter(ModelShard::isWritable).isPresent()) {
            standby.tick();
            rules.promotedLast = rules.promotedLast.map(earlier -> standby.isCopy ? earlier : standby);
            rules.standbys.remove(standby);
        }
        return done;
    }

    boolean split(ModelSite site) {
        if (!site.isPrimary() || site.isCopy || !site.files.isEmpty() || site.wasSplit()) {
            return false;
        }
        boolean done = sites.run(
                site,
                new ShardSplit(sites.portOf(site), SHARD, line -> {})
                        .procedure(new ShardSplit.Request(List.of(), Optional.of("m"), Optional.empty(), MAX_PAUSE)));
        rules.promotedLast = rules.promotedLast.filter(any -> !done);
        return done;
    }

    boolean remove(ModelSite site) {
        if (site.shard().isEmpty()) {
            return false;
        }
        rules.giveUpFiles(site.files);
        rules.standbys.remove(site);
        site.remove();
        rules.acceptDestruction();
        return true;
    }

    /** Loses a majority, and with it the last entries of the present timeline. */
    boolean recover(ModelSite site) {
        Optional<ModelShard> found = site.shard()
                .filter(shard -> !shard.isSealed() && shard.history().life() > 0);
        if (found.isEmpty()) {
            return false;
        }
        ModelShard shard = found.get();
        long begin =
                shard.history().lives().get(shard.history().life() - 1).after().value() + 1;
        int kept = (int)
                Math.min(shard.entries.size(), Math.max(begin, shard.entries.size() - sites.world.random.nextInt(6)));
        ModelShard next = shard.recovered(kept);
        site.cluster.shards.put(SHARD, next);
        Set<String> lostFiles = new TreeSet<>(site.files);
        lostFiles.removeAll(next.rows);
        site.files.removeAll(lostFiles);
        rules.giveUpFiles(lostFiles);
        if (next.isWritable()) {
            rules.announceWhatItLacks(next);
        }
        rules.acceptDestruction();
        return true;
    }

    boolean backUp(ModelSite site) {
        if (!site.isPrimary()
                || site.isCopy
                || site.shard().orElseThrow().entries.isEmpty()) {
            return false;
        }
        site.tick();
        ModelShard content = new ModelCluster(0).create(SHARD, true);
        content.follow(site.shard().orElseThrow(), Integer.MAX_VALUE / 2);
        backup = Optional.of(new Backup(site, content, Set.copyOf(site.files), site.lineage.family()));
        return true;
    }

    /** Follows {@code LineageAdoption} and {@code LineageKeeper.holdRestored}. */
    boolean restore(ModelSite site) {
        if (backup.isEmpty() || site.shard().isPresent() || site.wasSplit()) {
            return false;
        }
        Backup saved = backup.get();
        boolean replaces = saved.origin() == site
                || !site.reaches(saved.origin())
                || !saved.origin().isPrimary();
        if (replaces) {
            site.lineage.adopt(saved.family(), saved.origin().lineage);
        }
        ModelShard shard = site.cluster.create(SHARD, true);
        shard.follow(saved.content(), Integer.MAX_VALUE / 2);
        if (!replaces) {
            site.lineage.separate(site.replica());
        }
        site.isCopy = !site.lineage.takesPart();
        rules.promotedLast = Optional.empty();
        sites.callPartners(site);
        if (site.lineage.holds(site.replica())) {
            rules.giveUpFiles(saved.files()); // The restore reports that it could not write them.
        } else {
            shard.promote(Inheritance.NOTHING, true);
            site.files.addAll(saved.files());
            rules.announceWhatItLacks(shard);
        }
        site.tick();
        return true;
    }

    /** @param meanwhile runs before each call of the gate, and before the removal */
    boolean rejoin(ModelSite site, boolean keep, boolean dropFiles, Runnable meanwhile) {
        if (!site.isStandby() || site.replica().standing().fork().isEmpty() || !site.files.isEmpty() && !dropFiles) {
            return false;
        }
        ModelShard shard = site.shard().orElseThrow();
        int fork = forkOf(site);
        if (!keep && site.files.isEmpty() && shard.entries.size() <= fork) {
            return false;
        }
        Runnable save = () -> site.kept.addAll(shard.entries.subList(fork, shard.entries.size()));
        if (!new Gate(site, meanwhile).pass(new Lsn(fork), keep, save)) {
            return false;
        }
        meanwhile.run();
        rules.announced.addAll(site.kept); // Its output says where they are.
        rules.giveUpFiles(site.files);
        rules.standbys.remove(site);
        site.remove();
        site.cluster.create(SHARD, true);
        return true;
    }

    private List<ModelShard> possibleSuccessors(ModelSite site) {
        return site.lineage
                .successorOf(site.replica())
                .map(known -> Stream.of(known.target()))
                .orElseGet(() -> site.replica().slots().values().stream())
                .map(sites::at)
                .filter(site::reaches)
                .flatMap(other -> other.shard().stream())
                .toList();
    }

    /** Follows {@code ForkOperations}. If the logs cannot be compared, it relies on what the standbys have confirmed. */
    private int forkOf(ModelSite site) {
        ModelShard shard = site.shard().orElseThrow();
        Lsn promotion = shard.standing().fork().orElseThrow();
        boolean comparable = possibleSuccessors(site).stream()
                .anyMatch(other -> shard.history().isContinuedBy(other.history())
                        && shard.history().branchPoint(other.history()).equals(promotion));
        long common = site.lineage
                .successorOf(site.replica())
                .map(Successor::common)
                .orElse(promotion)
                .value();
        long confirmed = shard.slots.values().stream()
                .mapToLong(slot -> slot.applied)
                .min()
                .orElse(0);
        return (int) LongStream.of(shard.entries.size(), promotion.value(), common, comparable ? common : confirmed)
                .min()
                .orElseThrow();
    }

    private final class Gate extends ModelGate {
        private final ModelSite site;
        private final Runnable meanwhile;

        Gate(ModelSite site, Runnable meanwhile) {
            this.site = site;
            this.meanwhile = meanwhile;
        }

        private ModelShard shard() {
            return site.shard().orElseThrow();
        }

        @Override
        public ReplicaStatus leader() {
            return shard().status();
        }

        @Override
        public Optional<LogOps.Held> askSuccessor(Lsn last) {
            meanwhile.run();
            boolean proven = possibleSuccessors(site).stream()
                    .anyMatch(other ->
                            ModelProof.proves(other.history(), new Lsn(other.entries.size()), shard().history(), last));
            boolean removed = site.lineage
                    .successorOf(site.replica())
                    .filter(Successor::removed)
                    .isPresent();
            return Optional.of(new LogOps.Held(proven, "", removed));
        }

        @Override
        protected void keepCopy() {
            site.kept.addAll(shard().rows);
        }

        /** Follows {@code StandbyOperations}. */
        @Override
        public void banPromotion() {
            meanwhile.run();
            if (shard().standing().fork().isEmpty()) {
                throw ModelShard.refused("it was promoted");
            }
            shard().changeGuard(ShardGuard.IN_DOUBT);
        }
    }
}
