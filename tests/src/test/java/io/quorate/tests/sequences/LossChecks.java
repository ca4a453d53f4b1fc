package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks {@link Rule#NO_SILENT_LOSS} and {@link Rule#LAST_COPY_IS_KEPT} at the end of a sequence. */
final class LossChecks {
    private LossChecks() {}

    /** Returns the writes that are owed, but that a scan through the old seed list does not show. */
    static List<WriteLedger.Write> unreadable(World world) {
        List<WriteLedger.Write> owed = world.ledger.owed();
        Set<String> readable = new HashSet<>();
        world.shards().forEach(shard -> readable.addAll(readable(world, shard)));
        return owed.stream().filter(write -> !readable.contains(write.key())).toList();
    }

    /** Returns the shard's keys and the names of its intact files. */
    static Set<String> readable(World world, Shard shard) {
        Set<String> keys = new HashSet<>(scan(shard.primary, shard.name, shard.application));
        StripeActions.readable(world, shard).forEach(keys::add);
        return keys;
    }

    static Set<String> scan(Site site, String shard, String application) {
        String query = application.equals("kv") ? "kv scan %s --limit 100000" : "app query %s all";
        Reply reply = Reply.of(query.formatted(shard) + " --timeout 1m --server " + site.seeds());
        RuleViolation.check(reply.ok(), Rule.THERE_IS_A_WAY_ON, () -> shard + " cannot be read: " + reply.text());
        TableActions.checkIndex(shard, reply.text());
        return WriteLedger.keysIn(reply.text());
    }

    /** Stops all nodes, and searches their files for the unreadable writes. A search cannot tell whether the chunks of a file are there. */
    static void check(World world, List<WriteLedger.Write> unreadable) {
        if (unreadable.isEmpty()) {
            return;
        }
        world.machines().forEach(world::stop);
        Set<String> stored = new HashSet<>(world.fileNames);
        world.machines().forEach(machine -> stored.addAll(Disk.keys(machine.directory)));
        requireNone(
                world,
                Rule.LAST_COPY_IS_KEPT,
                "are on no disk",
                unreadable.stream()
                        .filter(write -> !stored.contains(write.key()) && !world.ledger.isDestroyed(write))
                        .toList());
        requireNone(
                world,
                Rule.NO_SILENT_LOSS,
                "are neither readable nor reported",
                unreadable.stream()
                        .filter(write -> !world.ledger.isAnnounced(write))
                        .toList());
    }

    private static void requireNone(World world, Rule rule, String fate, List<WriteLedger.Write> writes) {
        RuleViolation.check(
                writes.isEmpty(),
                rule,
                () -> writes.size() + " acknowledged writes " + fate + ", from " + writes.get(0) + " to "
                        + writes.get(writes.size() - 1) + "; the first was seen on "
                        + world.machines()
                                .filter(machine ->
                                        machine.everHeld.contains(writes.get(0).key()))
                                .toList());
    }
}
