package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The operations of {@code quorate backup}. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class BackupOps {
    /** Goes to a shard's leader, or to any replica of a gossip shard. {@link LogOps#END_SNAPSHOT} cancels the copy. */
    public static final AdminOperation<Begin, Begun> BEGIN = new AdminOperation<>(
            "backup.begin", Begin.class, Begun.class, Access.OPERATOR, AdminOperation.Effect.PROBE);
    /** Answers once with the next records of kind {@code STATE}, or with no bytes if they are not ready yet. */
    public static final AdminOperation<LogOps.Snapshot, Bytes> READ =
            read("backup.read", LogOps.Snapshot.class, Bytes.class, Access.OPERATOR);

    /**
     * Logs a command that holds or releases a shard's incoming messages, if its application has messages and its feature level allows that.
     * A hold ends by itself.
     */
    public static final AdminOperation<MessageHold, Held> HOLD = new AdminOperation<>(
            "backup.hold", MessageHold.class, Held.class, Access.OPERATOR, AdminOperation.Effect.PROBE);
    /** As {@link #BEGIN} for a shard that has messages, but the state is fixed before the answer, and is not read until the first {@link #READ}. */
    public static final AdminOperation<Fix, Fixed> FIX =
            new AdminOperation<>("backup.fix", Fix.class, Fixed.class, Access.OPERATOR, AdminOperation.Effect.PROBE);
    /** Renews the lease of a fixed state that waits for its first read. */
    public static final AdminOperation<LogOps.Snapshot, Empty> RENEW =
            read("backup.renew", LogOps.Snapshot.class, Empty.class, Access.OPERATOR);

    /** Answers with the checksums of a replica's log. */
    public static final AdminOperation<LogOps.Of, Chain> CHAIN =
            read("backup.chain", LogOps.Of.class, Chain.class, Access.OPERATOR);

    // These go to the leader of the metadata shard.
    public static final AdminOperation<Empty, Marks> MARKS =
            read("restore.marks", Empty.class, Marks.class, Access.OPERATOR);
    public static final AdminOperation<Mark, Empty> MARK = change("restore.mark", Mark.class, Empty.class);

    /** As {@link #MARK}, but a late call undoes no progress, and cannot take the mark of another restore's shard. */
    public static final AdminOperation<Mark, Empty> ADVANCE = change("restore.advance", Mark.class, Empty.class);

    /** Removes the mark's shard if that still awaits its state, and so cannot have taken a write, or the mark if it has no shard yet. */
    public static final AdminOperation<Mark, Empty> DISCARD = change("restore.discard", Mark.class, Empty.class);

    /**
     * Gives up the unfinished restore that the shard is part of. It removes the shards that still await their state, and keeps the others, for
     * which it stores {@link Omissions}.
     */
    public static final AdminOperation<Abandon, Abandoned> ABANDON =
            change("restore.abandon", Abandon.class, Abandoned.class);

    /** Replaces the note on a shard, or deletes it if it is empty. */
    public static final AdminOperation<Omissions, Empty> OMIT = change("restore.omit", Omissions.class, Empty.class);

    public record Abandon(ShardId shard) {}

    /**
     * What a restore has left out of a shard. The metadata keeps it under {@code omitted1/SHARD}, until all is back or an operator acknowledges it.
     *
     * @param group the shard's chunk group
     * @param aborted whether the restore was given up, so that the shard may lack anything but its state
     * @param standby whether the abort may have left it a standby
     */
    public record Omissions(
            ShardId shard, UUID group, boolean aborted, boolean standby, List<String> routes, List<String> slots) {
        public Omissions {
            routes = List.copyOf(routes);
            slots = List.copyOf(slots);
        }

        public static Omissions none(ShardId shard) {
            return new Omissions(shard, new UUID(0, 0), false, false, List.of(), List.of());
        }

        public boolean isEmpty() {
            return !aborted && routes.isEmpty() && slots.isEmpty();
        }
    }

    /** Names the note by which a restore keeps its backup from being deleted. */
    public record Hold(String place, int number, UUID holder) {}

    /** Both lists are empty if the shard has no unfinished restore, or if that had created nothing. */
    public record Abandoned(List<ShardId> removed, List<ShardId> kept) {}

    /** @param smallPages true if calls cost the reader less than large arrays do, because it is on the same node */
    public record Begin(ShardId shard, Optional<Boolean> smallPages) implements ShardRequest {}

    /** @param copy empty if the shard has no state yet */
    public record Begun(Optional<LogOps.Snapshot> copy) {}

    public record MessageHold(
            ShardId shard, Bytes command, @IfSet long timeoutMillis) implements ShardRequest {}

    /** @param failure why the command may not have taken effect */
    public record Held(boolean hasMessages, Optional<String> failure) {}

    /** @param query is answered from the fixed state */
    public record Fix(
            ShardId shard,
            boolean smallPages,
            Bytes query,
            @IfSet long timeoutMillis) implements ShardRequest {}

    /** Both are empty if the shard has no state yet. */
    public record Fixed(Optional<LogOps.Snapshot> copy, Optional<Bytes> answer) {}

    /** @param encoded a {@code LogChain}; empty if the replica is not open */
    public record Chain(Optional<Bytes> encoded) {}

    /** How far the restore of a shard has come. */
    public enum Stage {
        PLANNED,
        OPEN,
        CONFIGURED,
        /** It also has its striped files, unless the operator left them out. */
        FINISHED
    }

    /**
     * The progress of a restore, which the metadata keeps so that no step is done twice. That of {@code meta} is about routes and failover.
     *
     * @param group the chunk group of the restored shard, which tells it from a later one of the same name
     * @param files how many of its striped files are restored
     * @param pending empty once it is finished; release 0.5 neither writes nor keeps it
     */
    public record Mark(ShardId shard, UUID backup, UUID group, Stage stage, int files, Optional<Pending> pending) {
        /** Stands in place of a backup's id for an archive, a snapshot or imported files. */
        public static final UUID NO_BACKUP = new UUID(0, 0);

        public Mark(ShardId shard, UUID backup, UUID group, Stage stage, int files) {
            this(shard, backup, group, stage, files, Optional.empty());
        }

        public Mark at(Stage reached) {
            return new Mark(shard, backup, group, reached, files, pending.filter(any -> reached != Stage.FINISHED));
        }

        /** Returns this mark with the command that continues the restore of a shard, which may be a {@linkplain Pending#copy copy}. */
        public Mark continuedBy(List<String> command, Generation generation, boolean copy) {
            return with(new Pending(generation.created().value(), command, copy, isReserved(), Optional.empty()));
        }

        /** Returns this unfinished mark with the hold on its backup. */
        public Mark holding(Hold hold) {
            Pending own = pending.orElseThrow();
            return with(new Pending(own.generation, own.command, own.copy, own.reserved, Optional.of(hold)));
        }

        /** Returns this unfinished mark as it is once the restore has created its shard. */
        public Mark asReserved() {
            Pending own = pending.orElseThrow();
            return with(new Pending(own.generation, own.command, own.copy, true, own.hold));
        }

        private Mark with(Pending next) {
            return new Mark(shard, backup, group, stage, files, Optional.of(next));
        }

        public boolean isReserved() {
            return pending.filter(Pending::reserved).isPresent();
        }

        /** Returns whether the shard is a {@linkplain Pending#copy copy} that the restore has not opened. */
        public boolean isOfUnopenedCopy() {
            return stage == Stage.PLANNED && pending.filter(Pending::copy).isPresent();
        }

        /** Returns the id of the possible loss that stands for the striped files which are not restored yet. */
        public String idOfMissingFiles() {
            String text = group.toString();
            return shard + "-" + text.substring(text.length() - 12);
        }

        /** Returns whether both are of one restore of one shard. */
        public boolean isOfSameRestore(Mark other) {
            return backup.equals(other.backup) && group.equals(other.group);
        }

        /** Returns whether the same restore has come further in another mark. */
        public boolean isBefore(Mark other) {
            return isOfSameRestore(other)
                    && (files == other.files ? stage.compareTo(other.stage) < 0 : files < other.files);
        }

        public Mark withNextFile() {
            return new Mark(shard, backup, group, stage, files + 1, pending);
        }
    }

    /**
     * What the status needs to know of an unfinished restore.
     *
     * @param generation that of the restored shard, which tells one that is not created yet from one that was removed
     * @param command the arguments after {@code quorate} that continue the restore; they hold no secret
     * @param copy whether the shard has a log that must never take its original's place
     * @param reserved whether this restore has created the shard, which a rebuilt record of the shard does not show
     */
    public record Pending(
            long generation,
            List<String> command,
            @IfSet boolean copy,
            @IfSet boolean reserved,
            Optional<Hold> hold) {
        public Pending {
            command = List.copyOf(command);
        }
    }

    public record Marks(List<Mark> marks) {}

    private BackupOps() {}
}
