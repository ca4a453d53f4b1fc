package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Failures;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A recovery's plan and result, as text and as JSON. */
final class RecoveryReport {
    private RecoveryReport() {}

    static String text(RecoveryPlan plan) {
        List<String> lines = new ArrayList<>();
        lines.add("lost: " + join(plan.named().stream()) + "; survivors: "
                + join(plan.survivors().stream().map(PeerId::node)));
        for (ShardRecovery shard : plan.shards()) {
            lines.add("shard " + shard.name() + " " + headline(shard));
            if (shard.treatment() != Treatment.NONE) {
                shard.copies().forEach(copy -> lines.add("  " + describe(shard, copy)));
            }
            shard.warnings().forEach(warning -> lines.add("  warning: " + warning));
        }
        if (!plan.shards(Treatment.REBUILD).isEmpty()) {
            lines.add(
                    "Where the majority is lost, later writes are lost too; the survivors cannot tell how many there were.");
            lines.add("All slots of those shards are invalidated, and the lost LSNs are assigned again.");
        }
        return String.join("\n", lines);
    }

    private static String headline(ShardRecovery shard) {
        return switch (shard.treatment()) {
            case NONE -> "is not affected";
            case DROP_LOST -> "still serves; its lost members will be removed";
            case REBUILD ->
                "lost its majority; it will continue on "
                        + join(shard.shard().peers().stream()
                                .map(peer -> peer.id().node() + " (" + word(peer.role()) + ")"));
            case BLOCKED -> "lost its majority, and cannot be recovered now";
            case NO_SURVIVOR -> "has no survivor";
            case DAMAGED -> "has no undamaged survivor";
        };
    }

    private static String describe(ShardRecovery shard, ShardRecovery.Copy copy) {
        if (shard.shard().consensus().isMultiMaster()) {
            return copy.peer().node() + " has applied " + copy.applied() + " writes";
        }
        String replica = copy.peer().node() + " ("
                + copy.role().map(RecoveryReport::word).orElse("former member") + ")";
        return copy.role().equals(Optional.of(Role.WITNESS))
                ? replica + " has a log, but no state"
                : replica + " has applied lsn " + copy.applied() + "; later entries in its log: " + copy.tailEntries();
    }

    static String text(RecoveryResult result) {
        List<String> lines = new ArrayList<>();
        for (ShardRecovery shard : result.plan().shards()) {
            String name = "shard " + shard.name();
            if (result.failures().containsKey(shard.name())) {
                lines.add(name + " is not done; repeat the command: "
                        + Failures.plain(result.failures().get(shard.name())));
            } else if (shard.treatment() == Treatment.NO_SURVIVOR) {
                lines.add(name + " is lost: " + shard.warnings().get(0));
            } else if (shard.treatment() == Treatment.DAMAGED) {
                lines.add(name + " is still down: " + shard.warnings().get(0));
            } else if (shard.treatment() == Treatment.REBUILD
                    && shard.name().equals(ShardId.METADATA)
                    && !shard.warnings().isEmpty()
                    && shard.copies().isEmpty()) {
                lines.add(name + " is recovered, but " + String.join("; ", shard.warnings()));
            } else if (shard.treatment() == Treatment.REBUILD) {
                lines.add(name + " is recovered"
                        + Optional.ofNullable(result.rebuilt().get(shard.name()))
                                .map(RecoveryReport::describe)
                                .orElse(""));
            }
        }
        lines.add("removed from the cluster: " + join(result.plan().named().stream())
                + ". Restore redundancy with 'quorate peers add SHARD ADDRESS', also for shard meta.");
        return String.join("\n", lines);
    }

    private static String describe(RecoveryResult.Rebuilt kept) {
        return " up to lsn " + kept.keptUpTo()
                + (kept.unusedEntries() == 0 ? "" : "; log entries that did not continue it: " + kept.unusedEntries())
                + (kept.orphanedFiles() == 0 ? "" : "; files moved to chunks/orphaned: " + kept.orphanedFiles());
    }

    static ObjectNode json(RecoveryPlan plan) {
        return json(plan, RecoveryReport::json).put("dryRun", true);
    }

    static ObjectNode json(RecoveryResult result) {
        return json(result.plan(), shard -> {
                    ObjectNode node =
                            json(shard).put("failure", result.failures().get(shard.name()));
                    Optional.ofNullable(result.rebuilt().get(shard.name()))
                            .ifPresent(kept -> node.put(
                                            "keptUpToLsn", kept.keptUpTo().value())
                                    .put("unusedEntries", kept.unusedEntries())
                                    .put("orphanedFiles", kept.orphanedFiles()));
                    return node;
                })
                .put("dryRun", false)
                .put("complete", result.isComplete());
    }

    private static ObjectNode json(RecoveryPlan plan, Function<ShardRecovery, JsonNode> shard) {
        ObjectNode node = DescriptorJson.object();
        node.set("lost", AdminJson.write(plan.lost()));
        node.set("survivors", AdminJson.write(plan.survivors()));
        return node.set(
                "shards", AdminJson.write(plan.shards().stream().map(shard).toList()));
    }

    private static ObjectNode json(ShardRecovery shard) {
        ObjectNode node = DescriptorJson.object()
                .put("shard", shard.name().value())
                .put("treatment", shard.treatment().name())
                .put("generation", shard.shard().generation().value());
        node.set("peers", AdminJson.write(shard.shard().peers()));
        ArrayNode copies = node.putArray("copies");
        shard.copies()
                .forEach(copy -> copies.addObject()
                        .put("peer", copy.peer().toString())
                        .put("role", copy.role().map(Role::name).orElse(null))
                        .put("appliedLsn", copy.applied().value())
                        .put("tailEntries", copy.tailEntries()));
        return node.set("warnings", AdminJson.write(shard.warnings()));
    }

    private static String word(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    private static String join(Stream<?> names) {
        return names.map(Object::toString).collect(Collectors.joining(", "));
    }
}
