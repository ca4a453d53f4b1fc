package io.quorate.tests.sequences;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.tests.simulation.RuleViolation;
import java.util.List;

/** Checks {@link Rule#VERSIONS_ARE_UNIQUE} after each step. Every write sets one key, so two keys with one version are two writes. */
final class VersionChecks {
    private VersionChecks() {}

    static void check(World world) {
        world.shards()
                .filter(shard -> shard.application.equals("kv") && !shard.wentBack && StandbyActions.servesLog(shard))
                .forEach(shard -> shard.primary
                        .leader(shard.name)
                        .flatMap(leader -> leader.entries(shard.name))
                        .orElse(List.of())
                        .forEach(entry -> check(shard, entry)));
    }

    private static void check(Shard shard, KvEntry entry) {
        String key = entry.key().utf8();
        String first = shard.versions.computeIfAbsent(entry.version(), version -> key);
        RuleViolation.check(
                first.equals(key),
                Rule.VERSIONS_ARE_UNIQUE,
                () -> "version " + entry.version() + " of " + shard + " was read with " + first + ", and now with "
                        + key);
    }
}
