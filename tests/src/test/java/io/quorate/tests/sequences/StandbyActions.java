package io.quorate.tests.sequences;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The operator's commands for copies outside a cluster: standbys, arbiters and archives. */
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
            onShard("promote", Feature.STANDBY, 5, StandbyActions::isPromotable, StandbyActions::promote),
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
                    StandbyActions::setArbiter),
            onShard(
                    "archive",
                    Feature.ARCHIVE,
                    12,
                    (world, shard) -> shard.archive.isEmpty() && servesLog(shard),
                    StandbyActions::startArchive),
            onShard(
                    "restore",
                    Feature.ARCHIVE,
                    3,
                    (world, shard) -> shard.archive.isPresent()
                            && shard.primary == world.main
                            && isWhole(world.main)
                            && !world.remote.has(shard.name),
                    StandbyActions::restore));

    private static final Pattern ARCHIVED = Pattern.compile("archive +has entry ([0-9]+)");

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
    private static boolean isWhole(Site site) {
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
            world.bootstrap(world.remote, 1, 1);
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
        String addresses = world.secondary(shard).machines.stream()
                .filter(Machine::wasStarted)
                .map(Machine::address)
                .collect(Collectors.joining(","));
        shard.attached = world.run(shard.primary, "standby attach %s %s", shard, addresses)
                .ok();
        awaitShipped(world, shard);
    }

    private static boolean awaitShipped(World world, Shard shard) {
        long wanted = lsn(shard.primary, shard);
        return wanted >= 0 && Waiting.until(Waiting.BRIEFLY, () -> lsn(world.secondary(shard), shard) >= wanted);
    }

    private static long lsn(Site site, Shard shard) {
        site.refresh();
        return site.leader(shard.name)
                .flatMap(leader -> leader.replica(shard.name))
                .map(SeenReplica::lsn)
                .orElse(-1L);
    }

    static Set<String> keys(Site site, String shard) {
        return site.leader(shard).flatMap(leader -> leader.keys(shard)).orElse(Set.of());
    }

    static void recreateStandby(World world, Shard shard) {
        removeSecondary(world, shard);
        createEmptyStandby(world, shard);
        awaitShipped(world, shard);
    }

    /** The operator gives up the writes that only the other site has. */
    static void removeSecondary(World world, Shard shard) {
        Site site = world.secondary(shard);
        world.run(site, "shards remove %s --yes", shard);
        shard.primary.up().forEach(Machine::noteKeys);
        world.ledger.release(write -> write.shard().equals(shard.name)
                && write.site() == site
                && shard.primary.machines.stream().noneMatch(machine -> machine.holds.contains(write.key())));
        shard.arbiterConfirmed = false;
        shard.needsRejoin = false;
    }

    /** A planned switchover may lose nothing. If the standby does not catch up, the operator goes back. */
    private static void switchOver(World world, Shard shard) {
        if (!awaitShipped(world, shard)
                || !world.run(shard.primary, "standby demote %s --yes", shard).mayHaveChanged()) {
            return;
        }
        boolean level = Waiting.until(Waiting.BRIEFLY, () -> world.run(shard.primary, "standby list %s", shard)
                .text()
                .lines()
                .anyMatch(line ->
                        line.startsWith("standby") && line.contains(" 0 entries behind") && !line.contains("PROBLEM")));
        if (level && takeOver(world, shard, true)) {
            attach(world, shard);
        } else {
            world.run(shard.primary, "standby promote %s --yes", shard);
        }
    }

    static void promote(World world, Shard shard) {
        Set<String> shipped = keys(world.secondary(shard), shard.name);
        Site old = shard.primary;
        if (takeOver(world, shard, shard.arbiterConfirmed)) {
            world.ledger.announce(
                    write -> write.shard().equals(shard.name) && write.site() == old && !shipped.contains(write.key()));
            shard.needsRejoin = true;
        }
    }

    private static boolean takeOver(World world, Shard shard, boolean fencesAtOnce) {
        Site successor = world.secondary(shard);
        world.ledger.unfence(shard.name);
        Reply reply = world.run(successor, "standby promote %s --yes", shard);
        // A promotion that has begun continues by itself, so the operator must not go back.
        if (!reply.ok()
                && !(reply.mayHaveChanged()
                        && Waiting.until(Waiting.LIMIT, () -> world.run(successor, "standby promote %s --yes", shard)
                                .ok()))) {
            return false;
        }
        if (fencesAtOnce) {
            world.ledger.fence(shard.name, shard.primary);
        }
        shard.primary = successor;
        shard.attached = false;
        shard.hasArbiter = false;
        shard.arbiterConfirmed = false;
        return true;
    }

    static void rejoin(World world, Shard shard) {
        Path file = world.newPath("rejoin");
        Reply reply = world.run(world.secondary(shard), "standby rejoin %s --save %s --yes", shard, file);
        world.ledger.noteSaved(file);
        if (reply.ok() || reply.text().contains("attach it")) {
            shard.needsRejoin = false;
            attach(world, shard);
        }
    }

    /** Tells a former primary where its successor is, after all the nodes that it knew there were replaced. */
    static void nameSuccessor(World world, Shard shard) {
        world.run(
                world.secondary(shard),
                "standby attach %s %s --name successor",
                shard,
                shard.primary.working().map(Machine::address).collect(Collectors.joining(",")));
    }

    static void setArbiter(World world, Shard shard) {
        if (!world.arbiter.exists()) {
            world.bootstrap(world.arbiter, 1, 1);
            world.run(world.arbiter, "shards create arbiter --replicas 1");
        }
        shard.arbiterConfirmed = world.run(
                        shard.primary, "standby arbiter set %s %s --promote-after 1h", shard, world.arbiter.seeds())
                .ok();
        shard.hasArbiter |= shard.arbiterConfirmed;
    }

    static void startArchive(World world, Shard shard) {
        Path place = world.newPath("archive");
        if (world.run(shard.primary, "archive start %s %s --flush 1s", shard, place)
                .ok()) {
            shard.archive = Optional.of(place);
        }
    }

    /** Removes the shard and restores it under its name, which gives up only the writes that a trial restore lacks. */
    private static void restore(World world, Shard shard) {
        Set<String> archived = restoredKeys(world, shard);
        if (archived.isEmpty()
                || !world.run(world.main, "shards remove %s --yes", shard).mayHaveChanged()) {
            return;
        }
        world.ledger.release(write -> write.shard().equals(shard.name) && !archived.contains(write.key()));
        world.run(
                world.main,
                "restore %s --archive %s --nodes %s",
                shard,
                shard.archive.orElseThrow(),
                world.main.working().limit(3).toList());
        world.created(shard.name, shard.application).expiring.addAll(shard.expiring);
    }

    /** Restores the archive into a temporary shard, and returns that shard's keys. */
    static Set<String> restoredKeys(World world, Shard shard) {
        Site site = shard.primary;
        // A restore is expensive, so the flush gets time first. The slot's own confirmation is always one entry ahead
        // of it.
        long wanted = lsn(site, shard) - 1;
        Waiting.until(Waiting.BRIEFLY, () -> ARCHIVED.matcher(
                        world.run(site, "standby list %s", shard).text())
                .results()
                .anyMatch(match -> Long.parseLong(match.group(1)) >= wanted));
        if (!world.run(
                        site,
                        "restore copy --archive %s --nodes %s",
                        shard.archive.orElseThrow(),
                        site.working().limit(1).toList())
                .mayHaveChanged()) {
            return Set.of();
        }
        Set<String> keys = LossChecks.scan(site, "copy");
        world.run(site, "shards remove copy --yes");
        return keys;
    }
}
