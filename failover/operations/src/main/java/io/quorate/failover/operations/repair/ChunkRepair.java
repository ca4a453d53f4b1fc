package io.quorate.failover.operations.repair;

import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.Scrub;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Verifies and rebuilds the chunks of one shard's striped objects. Blocking. */
record ChunkRepair(ClusterAdmin admin, ShardId shard, NodeId leader, Consumer<String> progress) {
    private static final int MAX_NAMED = 5;

    /**
     * Returns nothing if the chunks are whole, or if none of them are on the chosen nodes.
     *
     * @param scrub whether to read every chunk, instead of only listing the files on each node
     */
    Optional<ClusterRepair.Result> run(Predicate<NodeId> nodes, boolean scrub, boolean dryRun) {
        try (ClusterObjects objects = admin.objects(shard)) {
            if (objects.list().published().stream()
                    .flatMap(object -> object.nodes().stream())
                    .noneMatch(nodes)) {
                return Optional.empty();
            }
            progress.accept("checking the chunks of shard " + shard);
            return dryRun ? check(objects.store(), scrub) : repair(objects.store(), scrub);
        } catch (IOException e) {
            return Optional.of(failed("its chunks could not be checked", List.of(String.valueOf(e.getMessage()))));
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            return Optional.of(failed("its chunks could not be checked", List.of(e.getMessage())));
        }
    }

    private Optional<ClusterRepair.Result> check(StripedStore store, boolean scrub) throws IOException {
        List<String> wrong = scrub ? store.verify(0, step -> {}).findings() : absent(store.survey());
        return Optional.of(wrong)
                .filter(lines -> !lines.isEmpty())
                .map(lines -> new ClusterRepair.Result(
                        task(some(lines), Optional.empty()), false, "would be repaired, because " + some(lines)));
    }

    /** Missing chunks come first, because the scrub does not write them, and then has the last word on what is still wrong. */
    private Optional<ClusterRepair.Result> repair(StripedStore store, boolean scrub) throws IOException {
        Survey before = store.survey();
        Set<NodeId> removed = new HashSet<>(before.silent().keySet());
        admin.typed().nodes().forEach(node -> removed.remove(node.peer().node()));
        Rebuild.Report rebuilt = store.rebuild(before, new Rebuild.Plan(removed, Set.of(), 0, true), step -> {});
        List<String> left = new ArrayList<>(rebuilt.left());
        left.addAll(absent(store.survey()));
        int repaired = 0;
        if (scrub) {
            Scrub.Report scrubbed = store.scrub(0, step -> {});
            repaired = scrubbed.repaired();
            left.addAll(scrubbed.found() == repaired ? List.of() : scrubbed.findings());
        }
        String reason = "chunks are missing or damaged";
        if (!left.isEmpty()) {
            return Optional.of(failed(reason, left));
        }
        String done = "missing parts rebuilt: " + rebuilt.seats() + ", damaged chunks rewritten: " + repaired;
        return rebuilt.seats() + repaired == 0
                ? Optional.empty()
                : Optional.of(new ClusterRepair.Result(task(reason, Optional.empty()), true, done));
    }

    private static List<String> absent(Survey survey) {
        List<String> lines = new ArrayList<>();
        for (StripedObject object : survey.objects().published()) {
            for (int seat = 0; seat < object.seats().size(); seat++) {
                Condition condition = survey.condition(object, seat);
                if (condition != Condition.HELD) {
                    lines.add(object.name() + ": "
                            + object.seats().get(seat).place().node()
                            + (condition == Condition.LOST ? " lacks its chunks" : " does not answer"));
                }
            }
        }
        return lines;
    }

    private ClusterRepair.Result failed(String reason, List<String> problems) {
        return new ClusterRepair.Result(task(reason, Optional.of(some(problems))), false, some(problems));
    }

    private ClusterRepair.Task task(String reason, Optional<String> obstacle) {
        return new ClusterRepair.Task(ClusterRepair.Kind.CHUNKS, leader, "", Optional.of(shard), reason, obstacle);
    }

    private static String some(List<String> lines) {
        return String.join("; ", lines.subList(0, Math.min(MAX_NAMED, lines.size())))
                + (lines.size() > MAX_NAMED ? "; and " + (lines.size() - MAX_NAMED) + " more" : "");
    }
}
