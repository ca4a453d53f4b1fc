package io.quorate.tests.sequences;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the operator does about each complaint of {@code status}: the step that the message or the manual names. */
final class Remedies {
    private static final String SET_ASIDE = "run 'quorate salvage list'";
    private static final Duration AT_ONCE = Duration.ZERO;
    /** The cluster first gets time to solve the problem by itself. */
    private static final Duration IF_IT_LASTS = Duration.ofSeconds(12);

    private record Remedy(String complaint, Duration delay, BiConsumer<Site, Matcher> steps) {}

    private final World world;
    private final Map<String, Long> firstSeenNanos = new HashMap<>();
    private final List<Remedy> remedies = List.of(
            new Remedy(SET_ASIDE, AT_ONCE, (site, found) -> salvageAll(site)),
            new Remedy("it is damaged", Waiting.GRACE.multipliedBy(2), (site, found) -> giveUpDamagedNodes(site)),
            new Remedy("it is damaged|its repair has not|'quorate repair'", Duration.ofSeconds(1), this::repair),
            new Remedy("a recovery has not finished", IF_IT_LASTS, (site, found) -> repeatRecovery(site)),
            new Remedy("([st]): no leader", IF_IT_LASTS, this::repeatRemoval),
            new Remedy("'quorate peers remove (\\w+) (\\w+)-", AT_ONCE, (site, found) -> removePeer(site, found)),
            new Remedy("(\\w+) on (\\w+)-\\S+: the node does not have it", IF_IT_LASTS, this::rebuildReplica),
            new Remedy("no leader|'quorate recover'", Waiting.GRACE, (site, found) -> giveUpDamagedNodes(site)),
            new Remedy("shard (\\w+): its archive at \\S+ ends", AT_ONCE, onShard(this::restartArchive)),
            new Remedy(
                    "shard (\\w+): archive '\\w+' receives nothing: its slot", AT_ONCE, onShard(this::restartArchive)),
            new Remedy(
                    "shard (\\w+): archive '\\w+' receives nothing: (?!its slot)",
                    IF_IT_LASTS,
                    onShard(this::restartArchive)),
            new Remedy(
                    "shard (\\w+): a standby took its place",
                    AT_ONCE,
                    onShard((site, shard) -> shard.needsRejoin = site != shard.primary)),
            new Remedy("shard (\\w+): standby '\\w+' receives nothing", IF_IT_LASTS, onShard(this::replaceStandby)),
            new Remedy(
                    "shard (\\w+): this standby has lost its arbiter",
                    AT_ONCE,
                    onShard((site, shard) -> setArbiter(shard))),
            new Remedy(
                    "shard (\\w+): its arbiter has a problem",
                    IF_IT_LASTS,
                    onShard((site, shard) -> setArbiter(shard))));

    Remedies(World world) {
        this.world = world;
    }

    /** Applies the first remedy that is due, since it may also end the other complaints. */
    void apply(Site site, String status) {
        for (Remedy remedy : remedies) {
            Matcher found = Pattern.compile(remedy.complaint()).matcher(status);
            String key = site + remedy.complaint();
            if (!found.find()) {
                firstSeenNanos.remove(key);
            } else if (firstSeenNanos.computeIfAbsent(key, first -> System.nanoTime())
                            + remedy.delay().toNanos()
                            - System.nanoTime()
                    <= 0) {
                firstSeenNanos.remove(key);
                remedy.steps().accept(site, found);
                if (site.serves(Site.META) || !remedy.complaint().equals(SET_ASIDE)) {
                    return;
                }
            }
        }
    }

    private BiConsumer<Site, Matcher> onShard(BiConsumer<Site, Shard> steps) {
        return (site, found) -> world.shards()
                .filter(shard -> shard.name.equals(found.group(1)))
                .forEach(shard -> steps.accept(site, shard));
    }

    private void repair(Site site, Matcher found) {
        RepairActions.repair(world, site);
    }

    private void salvageAll(Site site) {
        world.run(site, "salvage list")
                .text()
                .lines()
                .filter(line -> line.matches("\\S+  shard .*"))
                .forEach(line -> salvage(site, line.split(" ")[0]));
    }

    private void salvage(Site site, String id) {
        Path file = world.newPath("salvage");
        boolean offline =
                world.run(site, "salvage read %s --save %s", id, file).text().contains("--data-directory");
        if (offline) {
            site.machines.stream()
                    .filter(machine -> id.contains(machine.name))
                    .forEach(machine -> world.run(
                            site, "salvage read %s --save %s --data-directory %s", id, file, machine.directory));
        }
        world.ledger.noteSaved(file);
        // A discard needs the metadata, so the operator returns to it after the recovery.
        if ((offline || Files.exists(file)) && site.serves(Site.META)) {
            world.run(site, "salvage discard %s --yes", id);
        }
    }

    /** Metadata whose majority went back to an image has forgotten that the shard was removed. */
    private void repeatRemoval(Site site, Matcher found) {
        if (world.shards().noneMatch(shard -> shard.name.equals(found.group(1)))) {
            world.run(site, "shards remove %s --yes", found.group(1));
        }
    }

    private void repeatRecovery(Site site) {
        ClusterActions.recover(world, site.lastLost);
    }

    /** A lost node cannot report to a cluster whose nodes have all been replaced, so the operator follows its refusal to start. */
    void salvageStranded(Machine machine) {
        Site site = world.siteOf(machine);
        if (site.working().map(Machine::address).anyMatch(site.firstSeeds::contains)) {
            return;
        }
        world.run(site, "salvage list --data-directory %s", machine.directory)
                .text()
                .lines()
                .filter(line -> line.matches("\\S+  shard .*"))
                .forEach(line -> {
                    Path file = world.newPath("salvage");
                    world.run(
                            site,
                            "salvage read %s --save %s --data-directory %s",
                            line.split(" ")[0],
                            file,
                            machine.directory);
                    world.ledger.noteSaved(file);
                });
    }

    private boolean removePeer(Site site, Matcher found) {
        return world.run(site, "peers remove %s %s --timeout 10s", found.group(1), world.machine(found.group(2)))
                .ok();
    }

    private void rebuildReplica(Site site, Matcher found) {
        if (removePeer(site, found)) {
            world.run(
                    site,
                    "peers add %s %s",
                    found.group(1),
                    world.machine(found.group(2)).address());
        } else {
            giveUpDamagedNodes(site);
        }
    }

    /** Only a node that has lost data may be given up. It starts again afterwards, so that it can report what it has. */
    private void giveUpDamagedNodes(Site site) {
        List<Machine> lost = site.listed()
                .filter(machine -> machine.damaged || machine.isBlank())
                .toList();
        if (!lost.isEmpty()) {
            ClusterActions.recover(world, lost);
            lost.forEach(world::start);
        }
    }

    private void restartArchive(Site site, Shard shard) {
        world.run(site, "archive stop %s --yes", shard);
        StandbyActions.startArchive(world, shard);
    }

    private void replaceStandby(Site site, Shard shard) {
        if (site == shard.primary && !shard.needsRejoin) {
            world.run(site, "standby detach %s --yes", shard);
            StandbyActions.removeSecondary(world, shard);
            StandbyActions.createStandby(world, shard);
        } else if (site != shard.primary && shard.needsRejoin) {
            StandbyActions.nameSuccessor(world, shard);
        }
    }

    private void setArbiter(Shard shard) {
        StandbyActions.setArbiter(world, shard);
    }
}
