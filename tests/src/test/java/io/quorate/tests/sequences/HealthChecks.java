package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Rule#HEALTHY_MEANS_HEALTHY}. Copies may lag, so a defect counts only if it lasts while {@code status} exits with 0. */
final class HealthChecks {
    private HealthChecks() {}

    /** Returns true if all sites say that they are healthy and are so, and false if one says that it is not. */
    static boolean checkIfHealthy(World world) {
        Map<Shard, String> markers = new HashMap<>();
        List<String> defects = new ArrayList<>();
        boolean[] healthy = {false};
        Waiting.until(Waiting.GRACE, () -> {
            defects.clear();
            healthy[0] = world.sites()
                    .allMatch(site -> site.up().findAny().isPresent()
                            && world.status(site).healthy());
            if (healthy[0]) {
                world.writers.pause();
                world.sites().forEach(Site::refresh);
                world.shards()
                        .forEach(shard ->
                                defect(world, shard, markers).ifPresent(defect -> defects.add(shard + ": " + defect)));
                world.sites()
                        .forEach(site -> site.shards()
                                .forEach(shard -> site.missingVoters(shard).ifPresent(defects::add)));
                if (defects.isEmpty()) {
                    world.sites()
                            .map(site -> world.run(site, "verify"))
                            .filter(reply -> !reply.ok())
                            .forEach(reply -> defects.add("verify says: " + reply.text()));
                }
            }
            return defects.isEmpty();
        });
        RuleViolation.check(defects.isEmpty(), Rule.HEALTHY_MEANS_HEALTHY, () -> "status exits with 0, but " + defects);
        world.shards().forEach(shard -> shard.arbiterConfirmed |= healthy[0] && shard.hasArbiter);
        return healthy[0];
    }

    private static Optional<String> defect(World world, Shard shard, Map<Shard, String> markers) {
        if (!markers.containsKey(shard)) {
            world.writers
                    .probe(shard.primary, shard.primary.seeds(), shard.name)
                    .ifPresent(key -> markers.put(shard, key));
        }
        if (!markers.containsKey(shard)) {
            return Optional.of("it takes no write");
        }
        String marker = markers.get(shard);
        List<Machine> copies = new ArrayList<>(shard.primary.members(shard.name));
        if (shard.attached) {
            copies.addAll(world.secondary(shard).members(shard.name));
        }
        if (!Waiting.until(Duration.ofSeconds(2), () -> areEqual(copies, shard, marker))) {
            return Optional.of("its copies differ or lack a new write: "
                    + copies.stream()
                            .map(copy -> copy + " has "
                                    + copy.keys(shard.name).map(Set::size).orElse(0) + " keys")
                            .toList());
        }
        if (shard.hasArbiter
                && !(arbiterIs(world, shard.primary, shard, "LEASED")
                        && arbiterIs(world, world.secondary(shard), shard, "WATCHING"))) {
            return Optional.of("its arbiter does not guard both sides");
        }
        if (shard.archive.isPresent()
                && !ArchiveActions.restoredKeys(world, shard).contains(marker)) {
            return Optional.of("a restore of its archive lacks a new write");
        }
        return StateActions.unexpired(shard)
                .or(() -> StateActions.undelivered(world, shard))
                .or(() -> TableActions.unbuilt(world, shard))
                .or(() -> StripeActions.defect(world, shard));
    }

    private static boolean areEqual(List<Machine> copies, Shard shard, String marker) {
        List<Set<String>> states = copies.stream()
                .map(copy -> copy.keys(shard.name).orElse(Set.of()))
                .distinct()
                .toList();
        return states.size() == 1 && states.get(0).contains(marker);
    }

    private static boolean arbiterIs(World world, Site site, Shard shard, String state) {
        Reply reply = world.run(site, "standby arbiter status %s --json", shard);
        return reply.ok() && reply.json().at("/arbiter/state").asString().equals(state);
    }
}
