package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** The operator's commands for copies outside a cluster: standbys and arbiters. */
final class StandbyActions {
    static final List<Action> ALL = List.of(
            onShard("standby", Feature.STANDBY, 60, StandbyActions::lacksStandby, StandbyActions::createStandby),
            onShard(
                    "recreate-standby",
                    Feature.STANDBY,
                    5,
                    (world, shard) -> shard.attached && isWhole(world.secondary(shard)),
                    StandbyActions::recreateStandby),
            onShard("switchover-by-hand", Feature.STANDBY, 3, StandbyActions::isShipping, StandbyActions::switchOver),
            onShard(
                    "drill-standby",
                    Feature.STANDBY,
                    4,
                    (world, shard) -> !shard.hasArbiter && isShipping(world, shard) && isWhole(world.secondary(shard)),
                    StandbyActions::drill),
            onShard("promote", Feature.STANDBY, 5, StandbyActions::isPromotable, StandbyActions::promote),
            onShard("lose-primary", Feature.STANDBY, 3, StandbyActions::isPromotable, StandbyActions::losePrimary),
            onShard(
                    "rejoin",
                    Feature.STANDBY,
                    10,
                    (world, shard) -> shard.needsRejoin && bothServe(world, shard) && isWhole(world.secondary(shard)),
                    StandbyActions::rejoin),
            onShard(
                    "arbiter",
                    Feature.ARBITER,
                    25,
                    (world, shard) -> !shard.hasArbiter && isShipping(world, shard) && isWhole(world.arbiter),
                    StandbyActions::setArbiter));

    /** Only the operator promotes, so that the steps say which side is the primary. */
    static final String ARBITER_OPTIONS = "--promote-after 1h";

    private StandbyActions() {}

    static Action onShard(
            String name,
            Feature feature,
            int weight,
            BiPredicate<World, Shard> possible,
            BiConsumer<World, Shard> effect) {
        return new Action(
                name,
                feature,
                weight,
                world -> Choices.each(world.shards().filter(shard -> possible.test(world, shard))),
                (world, step) -> effect.accept(world, world.shard(step)));
    }

    /** A site that does not exist yet is started when it is needed. */
    static boolean isWhole(Site site) {
        return !site.exists()
                || site.serves(Site.META) && site.missing().findAny().isEmpty();
    }

    static boolean servesLog(Shard shard) {
        return shard.primary.serves(shard.name)
                && !shard.primary.placement(shard.name).orElseThrow().isGossip();
    }

    private static boolean bothServe(World world, Shard shard) {
        return servesLog(shard) && world.secondary(shard).serves(shard.name);
    }

    static boolean isShipping(World world, Shard shard) {
        return bothServe(world, shard) && isPromotable(world, shard);
    }

    private static boolean isPromotable(World world, Shard shard) {
        return shard.attached
                && world.secondary(shard).serves(shard.name)
                && (!shard.hasArbiter || isWhole(world.arbiter));
    }

    private static boolean lacksStandby(World world, Shard shard) {
        return servesLog(shard)
                && isWhole(world.secondary(shard))
                && world.secondary(shard).placement(shard.name).isEmpty();
    }

    static void createStandby(World world, Shard shard) {
        if (!world.remote.exists()) {
            world.init(world.remote, 1, 1);
        }
        createEmptyStandby(world, shard);
        attach(world, shard);
    }

    private static void createEmptyStandby(World world, Shard shard) {
        Site site = world.secondary(shard);
        world.run(
                site,
                "standby create %s --application %s --consensus %s --nodes %s",
                shard,
                shard.application,
                shard.primary.placement(shard.name).map(Site.Placement::engine).orElse("raft"),
                site.working().limit(3).toList());
    }

    static void attach(World world, Shard shard) {

        shard.attached = world.run(
                        shard.primary,
                        "standby attach %s %s",
                        shard,
                        world.secondary(shard).addresses())
                .ok();
        awaitShipped(world, shard);
    }

    /** The status advises a slot of another name for a standby that was left behind, but the other actions need the usual one. */
    static void useUsualSlot(World world, Shard shard, List<String> attachment) {
        int name = attachment.indexOf("--name");
        if (name >= 0) {
            world.run(shard.primary, "standby detach %s --name %s --yes", shard, attachment.get(name + 1));
            shard.attached = false;
            replaceStandby(world, shard);
        }
    }

    private static boolean awaitShipped(World world, Shard shard) {
        long wanted = lsn(shard.primary, shard);
        return wanted >= 0 && Waiting.until(Waiting.BRIEFLY, () -> lsn(world.secondary(shard), shard) >= wanted);
    }

    static long lsn(Site site, Shard shard) {
        return lsn(site, shard.name);
    }

    static long lsn(Site site, String shard) {
        site.refresh();
        return site.leader(shard)
                .flatMap(leader -> leader.replica(shard))
                .map(SeenReplica::lsn)
                .orElse(-1L);
    }

    static Set<String> keys(Site site, String shard) {
        return site.leader(shard).flatMap(leader -> leader.keys(shard)).orElse(Set.of());
    }

    /** The operator gives up the writes that only the standby has. */
    private static void recreateStandby(World world, Shard shard) {
        Set<String> given = new HashSet<>(keys(world.secondary(shard), shard.name));
        shard.primary.machines.forEach(machine -> given.removeAll(Disk.keys(machine.directory)));
        world.ledger.release(write -> given.contains(write.key()));
        removeSecondary(world, shard);
        createEmptyStandby(world, shard);
        awaitShipped(world, shard);
    }

    /** Sets a detached standby up again, unless it has writes that its primary lacks. */
    static void replaceStandby(World world, Shard shard) {
        Set<String> shipped = keys(world.secondary(shard), shard.name);
        if (!shard.needsRejoin && keys(shard.primary, shard.name).containsAll(shipped)) {
            removeSecondary(world, shard);
            createStandby(world, shard);
        }
    }

    static void removeSecondary(World world, Shard shard) {
        world.run(world.secondary(shard), "shards remove %s --yes", shard);
        shard.arbiterConfirmed = false;
        shard.needsRejoin = false;
    }

    /** A planned switchover may lose nothing. If the standby does not catch up, the operator goes back. */
    private static void switchOver(World world, Shard shard) {
        if (!awaitShipped(world, shard)
                || !world.run(shard.primary, "standby demote %s --yes", shard).mayHaveChanged()) {
            return;
        }
        boolean level = Waiting.until(
                Waiting.BRIEFLY,
                () -> world.run(shard.primary, "standby list %s", shard)
                        .text()
                        .lines()
                        .anyMatch(line -> line.startsWith("standby")
                                && line.contains(" 0 entries behind")
                                && !line.contains("PROBLEM")));
        if (level && takeOver(world, shard, true).isPresent()) {
            attach(world, shard);
        } else {
            world.run(shard.primary, "standby promote %s --yes", shard);
        }
    }

    private static void losePrimary(World world, Shard shard) {
        shard.primary.up().toList().forEach(world::stop);
        promote(world, shard);
    }

    /** A write counts as announced only if the output says that the unshipped ones are lost, and a file only if it names files. */
    static void promote(World world, Shard shard) {
        Set<String> shipped = keys(world.secondary(shard), shard.name);
        Site old = shard.primary;
        takeOver(world, shard, shard.arbiterConfirmed).ifPresent(reply -> {
            world.ledger.announce(write -> write.shard().equals(shard.name)
                    && (write.site() == old
                            || old.machines.stream().anyMatch(lost -> lost.destroyed.contains(write.key())))
                    && (world.fileNames.contains(write.key())
                            ? reply.text().contains("striped files") || !precedesLag(world, shipped, write)
                            : reply.text().contains("is lost") && !shipped.contains(write.key())));
            shard.needsRejoin = true;
        });
    }

    /** A file that was written after the last key which arrived may be part of the lag. */
    private static boolean precedesLag(World world, Set<String> shipped, WriteLedger.Write file) {
        return world.ledger.owed().stream()
                .anyMatch(later -> later.step() > file.step() && shipped.contains(later.key()));
    }

    /** Promotes a detached standby, and attaches that copy again by mistake. The primary must keep taking writes. */
    private static void drill(World world, Shard shard) {
        Site other = world.secondary(shard);
        Reply detached = world.run(shard.primary, "standby detach %s --yes", shard);
        if (!detached.ok()) {
            return;
        }
        if (!detached.text().contains("has not confirmed")
                && world.run(other, "standby promote %s --yes", shard).ok()
                && world.run(shard.primary, "standby attach %s %s", shard, other.addresses())
                        .ok()) {
            Waiting.until(
                    Waiting.BRIEFLY,
                    () -> world.run(shard.primary, "standby list %s", shard)
                            .text()
                            .contains("PROBLEM"));
            shard.primary.refresh();
            RuleViolation.check(
                    !shard.primary.isStandby(shard.name),
                    Rule.ONE_WRITABLE_SIDE,
                    () -> "the copy of a drill has fenced the primary of " + shard);
            world.run(shard.primary, "standby detach %s --yes", shard);
        }
        shard.attached = false;
        removeSecondary(world, shard);
        createStandby(world, shard);
    }

    private static Optional<Reply> takeOver(World world, Shard shard, boolean fencesAtOnce) {
        Site successor = world.secondary(shard);
        world.ledger.unfence(shard.name);
        Reply[] last = {world.run(successor, "standby promote %s --yes", shard)};
        // A promotion that has begun continues by itself, so the operator must not go back.
        if (!last[0].ok() && last[0].mayHaveChanged()) {
            Waiting.until(Waiting.LIMIT, () -> {
                last[0] = world.run(successor, "standby promote %s --yes", shard);
                return last[0].ok();
            });
        }
        if (!last[0].ok()) {
            return Optional.empty();
        }
        if (fencesAtOnce) {
            world.ledger.fence(shard.name, shard.primary);
        }
        shard.primary = successor;
        shard.unread = Optional.empty();
        shard.attached = false;
        shard.hasArbiter = false;
        shard.arbiterConfirmed = false;
        return Optional.of(last[0]);
    }

    /** A former primary that has nothing to save is refused, and only needs to be attached. */
    private static void rejoin(World world, Shard shard) {
        Path file = world.newPath("rejoin");
        Reply reply = world.run(world.secondary(shard), "standby rejoin %s --save %s --yes", shard, file);
        world.ledger.noteSaved(file);
        if (reply.ok()
                || reply.code() == ExitCode.REFUSED.status()
                        && world.secondary(shard).isStandby(shard.name)) {
            shard.needsRejoin = false;
            attach(world, shard);
        }
    }

    static void setArbiter(World world, Shard shard) {
        if (!world.arbiter.exists()) {
            world.init(world.arbiter, 1, 1);
            world.run(world.arbiter, "shards create arbiter --replicas 1");
        }
        shard.arbiterConfirmed = world.run(
                        shard.primary, "standby arbiter set %s %s %s", shard, world.arbiter.seeds(), ARBITER_OPTIONS)
                .ok();
        shard.hasArbiter |= shard.arbiterConfirmed;
    }
}
