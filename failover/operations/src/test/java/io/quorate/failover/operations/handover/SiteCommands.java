package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.ModelSite.HALVES;
import static io.quorate.failover.operations.handover.ModelSite.SHARD;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The operator's commands on model sites. Each returns whether it was carried out. */
final class SiteCommands {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private final ModelSites sites;
    private final SiteRules rules;
    private int serial;

    SiteCommands(ModelSites sites) {
        this.sites = sites;
        this.rules = sites.rules;
    }

    boolean write(ModelSite site) {
        return sites.write(site, (sites.world.oneIn(2) ? "a" : "z") + ++serial);
    }

    boolean putFile(ModelReplica primary) {
        if (!primary.servesClients()) {
            return false;
        }
        String name = (primary.range == ModelReplica.Range.HIGH ? "z" : "a") + "file" + ++serial;
        primary.shard().write(name);
        primary.files.add(name);
        if (primary.files.size() == 1) {
            primary.site.lineage.gotFiles(primary);
        }
        rules.acknowledgeFile(name);
        return true;
    }

    boolean attach(ModelReplica primary, ModelSite site, ShardId name) {
        return attach(primary, site, name, "slot" + ++serial);
    }

    /** Creates the standby if the site has no shard of that name. */
    boolean attach(ModelReplica primary, ModelSite site, ShardId name, String slot) {
        Optional<ModelReplica> existing = site.find(name);
        if (!primary.isPrimary()
                || primary.isCopy && (!site.up || existing.isPresent())
                || site.lost
                || site.isForeign
                || existing.filter(known -> known == primary || known.shard().isSealed())
                        .isPresent()
                || primary.receivers().contains(new Receiver(name, site.addresses()))
                || primary.slots().contains(slot)) {
            return false;
        }
        if (site.up && existing.isEmpty()) {
            site.create(name, true).isCopy = primary.isCopy;
        }
        ModelWorld.addSlot(
                primary.shard(),
                slot,
                new ShipTarget(
                                site.addresses(),
                                Optional.of(name).filter(as -> !as.equals(primary.id)),
                                Compression.NONE)
                        .toString());
        primary.shard().slots.get(slot).createdAt = primary.shard().entries.size();
        sites.ship(primary.site, 100);
        primary.site.tick(false);
        site.find(name)
                .filter(standby -> !primary.isCopy && isShipping(primary, standby))
                .ifPresent(rules.standbys::add);
        return true;
    }

    private static boolean isShipping(ModelReplica primary, ModelReplica standby) {
        return primary.slotTo(standby).filter(slot -> slot.introduced).isPresent();
    }

    boolean detach(ModelReplica primary, ModelReplica standby) {
        return primary.slotTo(standby)
                .filter(slot -> detach(primary, slot.command.slot()))
                .isPresent();
    }

    /** Follows {@code SlotOperations}. */
    boolean detach(ModelReplica primary, String slot) {
        boolean givenUp = primary.site.lineage.giveUp(primary, slot);
        if (givenUp) {
            rules.standbys.removeIf(standby -> !sites.isFed(standby));
            sites.arbiter.overrule(primary);
        }
        if (!primary.shard().isWritable() || !primary.slots().contains(slot)) {
            return givenUp;
        }
        sites.receiverOf(primary, primary.shard().slots.get(slot)).ifPresent(standby -> {
            rules.standbys.remove(standby);
            standby.waits &= standby.site != primary.site;
            standby.isCopy |= standby.site == primary.site
                    && standby.isStandby()
                    && standby.neighbors().own() == Family.EMPTY
                    && standby.site.all().stream()
                            .allMatch(other ->
                                    other == primary || other.slotTo(standby).isEmpty());
        });
        primary.shard().changeSlot(SlotCommand.of(SlotCommand.Operation.DROP, slot));
        primary.site.lineage.dropped(primary, slot);
        return true;
    }

    /** Returns true if the promotion of a standby would leave two primaries in its cluster, which nothing fences. */
    static boolean hasPrimaryBeside(ModelReplica standby) {
        return standby.site.all().stream()
                .anyMatch(other -> other.shard().isWritable()
                        && !other.isCopy
                        && other.range.overlaps(standby.range)
                        && !(isShipping(other, standby)
                                && other.shard()
                                        .history()
                                        .equals(standby.shard().history())));
    }

    /** Follows {@code StandbyOperations}. */
    boolean promote(ModelReplica standby) {
        if (!standby.isStandby() || hasPrimaryBeside(standby)) {
            return false;
        }
        standby.site.lineage.record(standby);
        if (standby.site.lineage.objectionToPromotion(standby).isPresent()) {
            return false;
        }
        sites.arbiter.claim(standby, false);
        return takeOver(standby, standby.site.lineage::promoted);
    }

    /** Follows {@code StandbyTakeover} and {@code TakeoverDriver}. */
    boolean promoteItself(ModelReplica standby) {
        if (!standby.isStandby() || sites.isFed(standby)) {
            return false;
        }
        if (standby.guard().forbidsPromotion()) {
            return !hasPrimaryBeside(standby) && sites.arbiter.claim(standby, true) && takeOver(standby, any -> {});
        }
        standby.site.lineage.askBeforeTakeover(standby);
        if (!standby.waits || !standby.neighbors().state().mayPromoteItself()) {
            return false;
        }
        rules.checkNoTwinWasPromoted(standby);
        return !hasPrimaryBeside(standby) && takeOver(standby, standby.site.lineage::promotedItself);
    }

    private boolean takeOver(ModelReplica standby, Consumer<ModelReplica> report) {
        LogHistory before = standby.shard().history();
        int losses = standby.site.losses.size();
        boolean remote = standby.site.all().stream()
                        .noneMatch(other -> other.slotTo(standby).isPresent())
                && standby.neighbors().own().linkOf(standby.member().side()).isPresent();
        try {
            standby.shard().promote(Inheritance.NOTHING);
        } catch (AdminException refused) {
            return false;
        }
        report.accept(standby);
        standby.site.tick(false);
        sites.ship(standby.site, 0);
        standby.isDrill |= standby.site.lineage.isSeparateFrom(standby, before);
        standby.isCopy |= standby.isDrill;
        rules.promoted(standby);
        if (!standby.isCopy) {
            rules.announceWhatItLacks(standby);
            rules.checkFilesAfterPromotion(standby, remote && standby.site.losses.size() == losses);
        }
        return true;
    }

    /** Detaches a standby that is in reach, promotes it, and attaches it again by mistake. */
    boolean drill(ModelReplica primary, ModelReplica standby) {
        if (!isShipping(primary, standby) || !standby.guard().isAbsent()) {
            return false;
        }
        sites.settle();
        if (!primary.isPrimary() || !isShipping(primary, standby) || !detach(primary, standby)) {
            return false;
        }
        sites.settle();
        standby.isCopy |= !sites.isFed(standby);
        if (standby.isCopy && promote(standby)) {
            attach(primary, standby.site, standby.id);
        }
        return true;
    }

    boolean setArbiter(ModelReplica primary, ModelReplica standby) {
        return primary.servesClients()
                && primary.site != standby.site
                && primary.site.reaches(standby.site)
                && isShipping(primary, standby)
                && sites.arbiter.set(primary, standby);
    }

    boolean switchOver(ModelReplica primary, ModelReplica standby) {
        if (!primary.isPrimary()
                || primary.site == standby.site
                || !primary.site.reaches(standby.site)
                || !isShipping(primary, standby)
                || primary.hasFiles()
                || hasPrimaryBeside(standby)
                || !primary.guard().isAbsent()
                || !standby.guard().isAbsent()) {
            return false;
        }
        String slot = primary.slotTo(standby).orElseThrow().command.slot();
        boolean done = sites.run(
                new StandbySwitchover(sites.portOf(primary.site), sites.portOf(standby.site), primary.id, line -> {})
                        .procedure(new StandbySwitchover.Request(slot, List.of(), false, MAX_PAUSE)),
                () -> {});
        if (standby.shard().isWritable()) {
            standby.site.tick(false);
            rules.promoted(standby);
        }
        return done;
    }

    /** The lineage runs between the steps, so it also sees the halves before their predecessor is sealed. */
    boolean split(ModelReplica shard) {
        ModelSite site = shard.site;
        if (!shard.id.equals(SHARD)
                || shard.range != ModelReplica.Range.ALL
                || shard.hasFiles()
                || !shard.guard().isAbsent()
                || HALVES.stream().anyMatch(site.cluster.shards::containsKey)
                || !shard.servesClients()) {
            return false;
        }
        sites.settle();
        if (shard.servesClients()) {
            List.copyOf(shard.slots()).forEach(slot -> detach(shard, slot)); // A shard with a standby cannot be split.
        }
        return shard.servesClients()
                && sites.run(
                        new ShardSplit(sites.portOf(site), SHARD, line -> {})
                                .procedure(new ShardSplit.Request(
                                        List.of(), Optional.of(ModelSite.SPLIT_KEY), Optional.empty(), MAX_PAUSE)),
                        () -> {
                            HALVES.stream()
                                    .filter(name -> site.cluster.find(name).isPresent())
                                    .forEach(name -> {
                                        ModelReplica half =
                                                site.replicas.computeIfAbsent(name, id -> new ModelReplica(site, id));
                                        half.range = name.equals(HALVES.get(0))
                                                ? ModelReplica.Range.LOW
                                                : ModelReplica.Range.HIGH;
                                        half.promotion = shard.promotion;
                                    });
                            site.tick(true);
                        });
    }

    /** Follows {@code StandbyOperations}, and returns the warnings. */
    static List<String> demote(ModelReplica replica) {
        List<String> warnings = replica.site.lineage.beforeDemotion(replica);
        replica.shard().demote(new LogOps.Demote(replica.id, Optional.empty(), Optional.empty()));
        return warnings;
    }

    boolean remove(ModelReplica replica) {
        if (replica.servesClients()) {
            rules.announced.addAll(replica.shard().rows); // A split shard may still have them.
        }
        rules.giveUpFiles(replica.files);
        rules.standbys.remove(replica);
        replica.site.remove(replica);
        rules.acceptDestruction();
        return true;
    }

    /** Loses a majority, and with it the last entries of the present timeline, and perhaps the last change of a primary's guard. */
    boolean recover(ModelReplica replica) {
        ModelShard shard = replica.shard();
        if (shard.isSealed() || shard.history().life() == 0) {
            return false;
        }
        replica.site.tick(false);
        long begin =
                shard.history().lives().get(shard.history().life() - 1).after().value() + 1;
        int kept = (int)
                Math.min(shard.entries.size(), Math.max(begin, shard.entries.size() - sites.world.random.nextInt(6)));
        ModelShard next = shard.recovered(kept);
        if (next.isWritable() && replica.guard().needsLease() && sites.world.oneIn(2)) {
            sites.trace.add("  without its last guard");
            next.changeGuard(replica.earlierGuard);
        }
        replica.site.cluster.shards.put(replica.id, next);
        replica.earlierGuard = replica.guard();
        Set<String> lostFiles = new TreeSet<>(replica.files);
        lostFiles.removeAll(next.rows);
        replica.files.removeAll(lostFiles);
        rules.giveUpFiles(lostFiles);
        if (next.isWritable()) {
            rules.announceWhatItLacks(replica);
        }
        rules.acceptDestruction();
        return true;
    }
}
