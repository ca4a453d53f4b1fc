package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Rule#ONE_WRITABLE_SIDE} after each step. */
final class FencingChecks {

    private FencingChecks() {}

    static void check(World world) {
        List<WriteLedger.Write> forbidden = world.ledger.acknowledgedDespiteFence();
        RuleViolation.check(
                forbidden.isEmpty(),
                Rule.ONE_WRITABLE_SIDE,
                () -> "a demoted primary, or one whose arbiter chose the standby, acknowledged " + forbidden.get(0));
        world.shards().forEach(shard -> {
            world.sites().forEach(site -> site.up().forEach(machine -> checkReplica(world, shard.name, machine)));
            checkFormerPrimary(world, shard);
            shard.foreignKey.ifPresent(key -> checkHalf(world, shard, key));
            world.main.listed().forEach(machine -> checkSecondCluster(world, shard, machine));
        });
    }

    private static void checkHalf(World world, Shard half, String key) {
        if (half.primary.serves(half.name)) {
            for (String command : List.of("kv get %s %s", "kv put %s %s foreign")) {
                RuleViolation.check(
                        !Reply.of(command.formatted(half, key) + " --timeout 2s --server " + half.primary.seeds())
                                .ok(),
                        Rule.ONE_WRITABLE_SIDE,
                        () -> "'" + command.formatted(half, key) + "' succeeds, although the other half owns that key");
            }
        }
    }

    /** A node that has formed a new cluster must stop, since the cluster that lists it calls it. */
    private static void checkSecondCluster(World world, Shard shard, Machine machine) {
        Site site = world.main;
        if (site.isOwn(machine) || !machine.claimsWrites(shard.name) || !site.serves(Site.META)) {
            return;
        }
        RuleViolation.check(
                Waiting.until(Waiting.GRACE, () -> {
                    boolean tookIt = takesWrite(world, shard.name, machine);
                    site.refresh();
                    return !tookIt || site.isOwn(machine);
                }),
                Rule.ONE_WRITABLE_SIDE,
                () -> machine + " has formed a second cluster, and takes writes to " + shard + " beside the first");
    }

    private static boolean takesWrite(World world, String shard, Machine machine) {
        Optional<String> key = world.writers.probe(world.siteOf(machine), machine.address(), shard);
        return key.filter(machine.keys(shard).orElse(Set.of())::contains).isPresent();
    }

    private static void checkReplica(World world, String shard, Machine machine) {
        Site site = world.siteOf(machine);
        List<Machine> informed = site.working()
                .filter(other -> knowsSuccessor(site, shard, other, machine))
                .toList();
        if (informed.isEmpty() || !site.isOwn(machine) || !machine.claimsWrites(shard)) {
            return;
        }
        boolean couldAskAtStart = world.justStarted.contains(machine)
                && informed.stream()
                        .anyMatch(other ->
                                !world.justStarted.contains(other) && site.firstSeeds.contains(other.address()));
        boolean fenced = Waiting.until(couldAskAtStart ? Duration.ZERO : Waiting.GRACE, () -> {
            boolean tookIt = takesWrite(world, shard, machine);
            site.refresh();
            return !tookIt || informed.stream().noneMatch(other -> knowsSuccessor(site, shard, other, machine));
        });
        RuleViolation.check(
                fenced,
                Rule.ONE_WRITABLE_SIDE,
                () -> machine + " takes writes to " + shard + " in "
                        + machine.replica(shard).orElseThrow() + ", although " + informed + " know of its successor");
    }

    private static boolean knowsSuccessor(Site site, String shard, Machine informed, Machine stale) {
        if (stale.replica(shard).isEmpty()
                || informed.replica(shard).isEmpty()
                || !site.members(shard).contains(informed)) {
            return false;
        }
        SeenReplica old = stale.replica(shard).get();
        SeenReplica current = informed.replica(shard).get();
        boolean removed = !site.members(shard).contains(stale)
                && current.members().contains(informed.peer())
                && !current.members().contains(stale.peer());
        return current.generation() > old.generation() || current.generation() == old.generation() && removed;
    }

    private static void checkFormerPrimary(World world, Shard shard) {
        Site former = world.secondary(shard);
        if (shard.primary.serves(shard.name) && former.serves(shard.name) && !former.isStandby(shard.name)) {
            RuleViolation.check(
                    Waiting.until(
                            Waiting.GRACE,
                            () -> world.writers
                                    .probe(former, former.seeds(), shard.name)
                                    .isEmpty()),
                    Rule.ONE_WRITABLE_SIDE,
                    () -> "site " + former + " takes writes to " + shard + " beside its promoted standby");
        }
    }
}
