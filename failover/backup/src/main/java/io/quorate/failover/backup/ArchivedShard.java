package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.RestorePoint;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The {@link RestoreSource} of one shard from an archive, a snapshot or files. It runs in the caller, which alone is known to be able to read those.
 */
public final class ArchivedShard implements RestoreSource<ArchivedShard.Outcome>, RestoreSource.Shard {
    /** Where the state comes from. */
    public sealed interface Origin {
        /** @param place as the members are told it, which read there themselves if they can */
        record Archived(String place) implements Origin {}

        /** @param holder the shard that has the snapshot as a striped file */
        record Snapshot(ShardId holder) implements Origin {}

        /** An application's files, which have no original shard. */
        record Imported() implements Origin {}
    }

    /** @param repetition the options of {@code quorate restore} with which the status advises continuing; they must hold no secret */
    public record Source(Origin origin, RestorePoint point, List<String> repetition) {}

    /** @param nodes empty lets the cluster choose {@code replicas} nodes */
    public record Target(ShardId shard, List<NodeId> nodes, int replicas, Consensus consensus) {}

    /** The flags of {@code quorate restore} with the same names. */
    public enum Choice {
        RESUME,
        PAUSE,
        ACCEPT,
        INDEPENDENT
    }

    /** @param mayLackWrites true if a warning says that writes which were asked for may be missing */
    public record Outcome(ShardRestore.Restored restored, boolean mayLackWrites, List<String> warnings) {}

    private final ClusterAdmin admin;
    private final Source source;
    private final Target target;
    private final Set<Choice> choices;
    private final ShardRestore steps;
    private final Consumer<String> listener;
    private final List<String> warnings = new ArrayList<>();

    // The steps set these.
    private ShardRecord reserved;
    private ShardRestore.Restored restored;

    /** @param listener hears each warning as soon as it holds */
    public ArchivedShard(
            ClusterAdmin admin,
            Source source,
            Target target,
            Set<Choice> choices,
            ArchiveRestore.Progress progress,
            Consumer<String> listener) {
        this.admin = admin;
        this.source = source;
        this.target = target;
        this.choices = Set.copyOf(choices);
        this.listener = listener;
        Optional<String> place =
                source.origin() instanceof Origin.Archived(String at) ? Optional.of(at) : Optional.empty();
        ShardRestore plain = new ShardRestore(
                admin, source.point().source(), place, source.point().until(), progress);
        ShardRestore checked = choices.contains(Choice.ACCEPT) ? plain.acceptingOutcomes() : plain;
        this.steps = choices.contains(Choice.INDEPENDENT) ? checked.independent() : checked;
    }

    /**
     * Restores the shard. Blocking; call it once.
     *
     * @throws BackupException if the shard exists, or the restore breaks off; the message says how to continue
     * @throws AdminException {@code COMPLETE} or {@code RESTORE_FENCED} as {@link ShardRestore#open} does, or if the shard cannot be reserved
     */
    public Outcome restore() {
        return RestoreProcedure.run(
                this, new RestoreAbort(NodeModules.calls(admin), BackupOps.Mark.NO_BACKUP, List.of(target.shard())));
    }

    @Override
    public Plan plan() {
        boolean exists = admin.typed().shards().stream()
                .anyMatch(shard -> shard.descriptor().shard().equals(target.shard()));
        if (exists && !choices.contains(Choice.RESUME)) {
            String advice = source.origin().equals(new Origin.Snapshot(target.shard()))
                    ? "; removing it would destroy the snapshot"
                    : ", or remove it; --resume goes on with one that an earlier restore left incomplete";
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "shard " + target.shard() + " exists: choose another name" + advice);
        }
        return new Plan(List.of(), List.of(this), List.of());
    }

    @Override
    public void reserve() {
        reserved = steps.reserve(
                target.shard(), target.nodes(), target.replicas(), target.consensus(), source.repetition());
    }

    @Override
    public void load() throws IOException {
        try {
            steps.load(reserved);
        } catch (IOException e) {
            if (steps.releaseIfRefused(reserved, e)) {
                throw brokeOff(e, "was not created, and its name is free");
            }
            throw e;
        }
        if (hasOriginal()) {
            warn(
                    noun() + " carries over none of the standbys, slots and striped files of shard " + original()
                            + ", nor its arbiter, its tiering policy or its cluster's backup schedule; set up again those that it had");
            warn("shard " + target.shard()
                    + " is not archived; run 'quorate archive start' with a new place if it should be");
            source.point().shortfalls().forEach(this::warn);
        }
        if (choices.contains(Choice.ACCEPT)) {
            warn("the outcomes of its entries are not checked, so acknowledged writes may be missing");
        }
    }

    @Override
    public boolean opensByItself() {
        return false;
    }

    @Override
    public void open() {
        try {
            if (choices.contains(Choice.PAUSE)) {
                Lsn last = steps.pause(reserved);
                restored = new ShardRestore.Restored(last, last);
                return;
            }
            restored = steps.open(reserved);
            if (hasOriginal()) {
                warn(steps.warning()
                        .orElse(noun() + " does not tell whether the original shard " + original()
                                + " still takes writes, or a standby has taken its place, and this restore stops neither; check"
                                + " both before you move its clients"));
                steps.warningOfMessages(target.shard()).ifPresent(this::warn);
            }
        } catch (IOException | AdminException e) {
            if (e instanceof AdminException end
                    && (end.kind() == AdminError.RESTORE_FENCED || end.kind() == AdminError.COMPLETE)) {
                throw end;
            }
            throw brokeOff(e, "is there, and may or may not take writes: repeat this with --resume, or look at it");
        }
    }

    @Override
    public Outcome result() {
        boolean mayLackWrites = !source.point().shortfalls().isEmpty() || choices.contains(Choice.ACCEPT);
        return new Outcome(restored, mayLackWrites, List.copyOf(warnings));
    }

    @Override
    public String describe(IOException failure) {
        return textOf(
                failure,
                "is not complete, and takes no writes: repeat this with --resume, or remove it. If its source is damaged, restore to an earlier point, or from another copy");
    }

    private BackupException brokeOff(Exception cause, String state) {
        return new BackupException(BackupException.Reason.FAILED, textOf(cause, state), cause);
    }

    private String textOf(Exception cause, String state) {
        return cause.getMessage() + "; shard " + target.shard() + " " + state;
    }

    private boolean hasOriginal() {
        return !(source.origin() instanceof Origin.Imported);
    }

    private String noun() {
        return source.origin() instanceof Origin.Snapshot ? "the snapshot" : "the archive";
    }

    private ShardId original() {
        return source.point().source().manifest().shard();
    }

    private void warn(String warning) {
        warnings.add(warning);
        listener.accept(warning);
    }
}
