package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.util.ArrayList;
import java.util.List;

/** Ends a sequence as an operator would: starts every machine, then follows the messages and the manual until all sites are healthy. */
final class Runbook {
    private final World world;
    private final Remedies remedies;
    private final List<String> complaints = new ArrayList<>();
    private List<WriteLedger.Write> unreadable = List.of();

    Runbook(World world) {
        this.world = world;
        this.remedies = new Remedies(world);
    }

    void repairAndCheck() {
        world.justStarted.clear();
        FaultActions.down(world).toList().forEach(world::start);
        world.settle();
        // A lost node refuses to start, and its report needs a cluster that is up by then.
        FaultActions.down(world).toList().forEach(world::start);
        FaultActions.down(world).toList().forEach(remedies::salvageStranded);
        world.writers.round();
        FencingChecks.check(world);
        // A node that has just returned may need a moment to report what it has.
        Waiting.until(Waiting.GRACE, () -> {
            RuleViolation.check(
                    Waiting.until(Waiting.LIMIT.multipliedBy(2), this::repair),
                    Rule.THERE_IS_A_WAY_ON,
                    () -> String.join("\n", complaints));
            unreadable = LossChecks.unreadable(world);
            return unreadable.stream().allMatch(world.ledger::isAnnounced);
        });
        LossChecks.check(world, unreadable);
    }

    private boolean repair() {
        complaints.clear();
        world.settle();
        world.sites().forEach(this::replaceLostDisks);
        world.shards().forEach(this::repairShard);
        if (complaints.isEmpty() && HealthChecks.checkIfHealthy(world)) {
            return true;
        }
        world.sites().forEach(this::followStatus);
        return false;
    }

    private void replaceLostDisks(Site site) {
        site.missing()
                .filter(machine -> machine.damaged && !machine.isUp())
                .toList()
                .forEach(machine -> FaultActions.wipe(world, machine));
        List<Machine> blank = site.missing().filter(Machine::isBlank).toList();
        if (blank.isEmpty()) {
            return;
        }
        if (site.servesAll()) {
            blank.forEach(machine -> ClusterActions.replace(world, machine, machine));
        } else if (!site.shards().allMatch(site::hasQuorum)) {
            ClusterActions.recover(world, blank);
        }
        world.settle();
    }

    private void repairShard(Shard shard) {
        if (hasNoSurvivor(world.secondary(shard), shard)) {
            StandbyActions.removeSecondary(world, shard);
            StandbyActions.createStandby(world, shard);
        } else if (hasNoSurvivor(shard.primary, shard)) {
            if (shard.needsRejoin) {
                world.run(world.secondary(shard), "standby arbiter remove %s --yes", shard);
            }
            if (shard.attached || shard.needsRejoin) {
                StandbyActions.promote(world, shard);
            }
            if (hasNoSurvivor(shard.primary, shard)) {
                ClusterActions.remove(world, shard);
            }
        } else if (shard.needsRejoin) {
            StandbyActions.rejoin(world, shard);
        }
        if (shard.needsRejoin) {
            complaints.add("the former primary of " + shard + " cannot be rejoined");
        }
    }

    private static boolean hasNoSurvivor(Site site, Shard shard) {
        return site.hasLostAllMembers(shard.name);
    }

    private void followStatus(Site site) {
        Reply status = world.run(site, "status --timeout 5s");
        if (!status.ok()) {
            complaints.add(status.text()
                    .lines()
                    .filter(line -> line.startsWith("cluster"))
                    .findFirst()
                    .orElse(status.text()));
        }
        remedies.apply(site, status.text());
    }
}
