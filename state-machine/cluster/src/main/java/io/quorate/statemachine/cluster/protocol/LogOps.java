package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Switchover;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** The operations on a shard's log and state, and on their copies. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class LogOps {
    public static final AdminOperation<Query, Answer> QUERY = read("query", Query.class, Answer.class, Access.DATA);
    public static final AdminOperation<Tail, Slice> TAIL = read("log.tail", Tail.class, Slice.class, Access.DATA);
    public static final AdminOperation<Range, Outcomes> OUTCOMES =
            read("log.outcomes", Range.class, Outcomes.class, Access.DATA);
    public static final AdminOperation<Watch, Changes> CHANGES =
            read("log.changes", Watch.class, Changes.class, Access.DATA);
    public static final AdminOperation<Of, Numbers> NUMBERING =
            read("log.numbering", Of.class, Numbers.class, Access.DATA);
    public static final AdminOperation<Of, Digest> DIGEST = read("digest", Of.class, Digest.class, Access.OPERATOR);
    public static final AdminOperation<Verify, Verifying> VERIFY =
            read("verify", Verify.class, Verifying.class, Access.OPERATOR);
    public static final AdminOperation<Of, Logged> CHECKPOINT = change("checkpoint", Of.class, Logged.class);
    public static final AdminOperation<PurgeState, Remains> PURGE_STATE =
            change("purge.state", PurgeState.class, Remains.class);
    public static final AdminOperation<Of, LateSlots> PURGE_SLOTS =
            read("purge.slots", Of.class, LateSlots.class, Access.OPERATOR);
    public static final AdminOperation<Of, AdminOperation.Empty> BEGIN_PURGE =
            change("purge.begin", Of.class, AdminOperation.Empty.class);
    public static final AdminOperation<Of, AdminOperation.Empty> CHECK_PURGE =
            read("purge.check", Of.class, AdminOperation.Empty.class, Access.OPERATOR);
    public static final AdminOperation<Of, Lifetime> LIFETIME =
            read("idempotency.lifetime", Of.class, Lifetime.class, Access.STATUS);
    public static final AdminOperation<Lifetime, Lifetime> SET_LIFETIME =
            change("idempotency.setLifetime", Lifetime.class, Lifetime.class);
    public static final AdminOperation<Of, Versions> VERSIONS =
            read("versions.survey", Of.class, Versions.class, Access.STATUS);
    public static final AdminOperation<Raise, Upgrade> RAISE = change("versions.raise", Raise.class, Upgrade.class);
    /** The metadata's leader serves it. */
    public static final AdminOperation<DeferredRaise, AdminOperation.Empty> DEFER_RAISE =
            change("versions.defer", DeferredRaise.class, AdminOperation.Empty.class);

    public static final AdminOperation<Of, Slots> SLOTS = read("slots.list", Of.class, Slots.class, Access.STATUS);
    /** Asks whether a reader has ever confirmed an entry of a slot. */
    public static final AdminOperation<OfSlot, SlotUse> SLOT_USE =
            read("slots.use", OfSlot.class, SlotUse.class, Access.STATUS);
    /** {@link SlotChange#role} opens some calls to writers. */
    public static final AdminOperation<SlotChange, Logged> CHANGE_SLOT =
            change("slots.change", SlotChange.class, Logged.class);

    public static final AdminOperation<ObjectQuery, Pieces> OBJECTS =
            read("objects.list", ObjectQuery.class, Pieces.class, Access.OPERATOR);
    public static final AdminOperation<ObjectChange, Logged> CHANGE_OBJECT =
            change("objects.change", ObjectChange.class, Logged.class);
    public static final AdminOperation<Promote, Switchover> PROMOTE =
            change("shard.promote", Promote.class, Switchover.class);
    public static final AdminOperation<Demote, Switchover> DEMOTE =
            change("shard.demote", Demote.class, Switchover.class);
    /** Keeps a former primary from being promoted while a rejoin removes it. */
    public static final AdminOperation<Of, Empty> BAN = change("shard.banPromotion", Of.class, Empty.class);

    public static final AdminOperation<Of, Fork> FORK = read("shard.fork", Of.class, Fork.class, Access.OPERATOR);
    public static final AdminOperation<UpTo, Held> HELD = read("shard.held", UpTo.class, Held.class, Access.OPERATOR);
    public static final AdminOperation<Of, Snapshot> BEGIN_SNAPSHOT =
            read("snapshot.begin", Of.class, Snapshot.class, Access.OPERATOR);
    public static final AdminOperation<Snapshot, Page> READ_SNAPSHOT =
            read("snapshot.read", Snapshot.class, Page.class, Access.OPERATOR);
    public static final AdminOperation<Snapshot, Empty> END_SNAPSHOT =
            read("snapshot.end", Snapshot.class, Empty.class, Access.OPERATOR);
    public static final AdminOperation<Probe, Probed> CHECK_ARCHIVE = new AdminOperation<>(
            "archive.check", Probe.class, Probed.class, Access.OPERATOR, AdminOperation.Effect.PROBE);

    /** Completes the archives of a shard that is demoted or about to be removed. The latter then refuses writes for some seconds. */
    public static final AdminOperation<Complete, Completed> COMPLETE_ARCHIVES =
            change("archive.complete", Complete.class, Completed.class);

    public record Of(ShardId shard) implements ShardRequest {}

    public record PurgeState(ShardId shard, boolean discardJournals) implements ShardRequest {}

    public record Remains(List<String> copies) {}

    public record LateSlots(List<String> slots) {}

    public record Lifetime(ShardId shard, long lifetimeMillis) implements ShardRequest {}

    public record Query(
            ShardId shard,
            Bytes query,
            Lsn atLeastLsn,
            @IfSet long timeoutMillis) {}

    public record Answer(Lsn lsn, Bytes answer) {}

    /** @param featureLevel the newest that the reader's build knows */
    public record Tail(
            ShardId shard,
            Lsn from,
            Optional<Integer> maxEntries,
            long waitMillis,
            @IfSet int featureLevel) implements ShardRequest {}

    public record Slice(Lsn next, List<Entry> entries) {}

    public record Entry(Lsn lsn, long epoch, long timestampMillis, Bytes record) {}

    /** @param details whether to add them to the reply, which release 0.9 never does */
    public record Range(
            ShardId shard,
            Lsn first,
            Lsn last,
            Optional<String> slot,
            @IfSet boolean details) implements ShardRequest {}

    public record Outcomes(Lsn knownFrom, List<Lsn> withoutEffect, Optional<EntryDetails> details) {}

    /** Without a group, it asks only where to begin: after what the slot has confirmed, or else at the end of the log. Here and in the reply, revisions take the place of LSNs. */
    public record Watch(ShardId shard, Optional<UUID> group, Lsn after, Optional<String> slot, long waitMillis)
            implements ShardRequest {}

    /** @param ownedKeys those of a shard that owns only some ranges */
    public record Changes(UUID group, Slice effective, Optional<Bytes> ownedKeys) {}

    public record Numbers(Bytes numbering) {}

    public record Verify(ShardId shard, String id) {}

    public record Verifying(Optional<String> progress, Optional<ShardVerification> result) {}

    /**
     * The first raise of a new shard, which waits for members that did not answer.
     *
     * @param chunkGroup tells the shard from others of the same name
     * @param to the newest versions of the members that did answer
     */
    public record DeferredRaise(ShardId shard, UUID chunkGroup, LogVersions from, LogVersions to) {}

    /** @param repeats whether an entry is written even if it changes nothing */
    public record Raise(
            ShardId shard,
            Optional<Integer> featureLevel,
            Optional<Integer> applyVersion,
            Optional<Boolean> dryRun,
            @IfSet boolean repeats)
            implements ShardRequest {
        public Raise(
                ShardId shard,
                Optional<Integer> featureLevel,
                Optional<Integer> applyVersion,
                Optional<Boolean> dryRun) {
            this(shard, featureLevel, applyVersion, dryRun, false);
        }

        public static Raise repeating(ShardId shard, LogVersions versions) {
            return new Raise(
                    shard,
                    Optional.of(versions.featureLevel()),
                    Optional.of(versions.applyVersion()),
                    Optional.empty(),
                    true);
        }
    }

    public record Slots(List<SlotInfo> slots) {}

    public record OfSlot(ShardId shard, String slot) implements ShardRequest {}

    public record SlotUse(boolean confirmed) {}

    public record SlotChange(
            ShardId shard,
            @OrEmpty String slot,
            @OrEmpty String operation,
            Lsn lsn,
            long maxBytes,
            @OrEmpty String target,
            boolean awaited,
            @IfSet long archiveWaitMillis)
            implements ShardRequest {
        public SlotChange(
                ShardId shard, String slot, String operation, Lsn lsn, long maxBytes, String target, boolean awaited) {
            this(shard, slot, operation, lsn, maxBytes, target, awaited, 0);
        }

        /** Returns the same with a limit on the wait for an archive that the change stops. */
        public SlotChange waitingForArchive(long millis) {
            return new SlotChange(shard, slot, operation, lsn, maxBytes, target, awaited, millis);
        }

        public static SlotChange of(ShardId shard, SlotCommand it) {
            return new SlotChange(
                    shard, it.slot(), it.operation().name(), it.lsn(), it.maxBytes(), it.target(), it.awaited());
        }

        /** A confirmation releases log, so a writer may not give one for the slot of a standby or an archive, which has a target. */
        public AccessRole role(Predicate<String> hasTarget) {
            boolean confirms =
                    operation.equalsIgnoreCase("confirm") && target.isEmpty() && !shard.equals(ShardId.METADATA);
            return confirms && !hasTarget.test(slot) ? AccessRole.WRITER : CHANGE_SLOT.role();
        }
    }

    public record ObjectQuery(
            ShardId shard,
            @OrEmpty String group,
            Optional<String> name,
            @IfSet boolean orStandby) implements ShardRequest {}

    /** An encoded listing in pieces, because JSON readers refuse very long texts. */
    public record Pieces(List<Bytes> objects) {
        public Listing listing() {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            objects.forEach(piece -> all.writeBytes(piece.toArray()));
            return Listing.decode(Bytes.wrap(all.toByteArray()));
        }
    }

    public record ObjectChange(ShardId shard, @OrEmpty String group, Bytes command) implements ShardRequest {}

    /** @param besides true for a restored copy, which replaces no primary */
    public record Promote(ShardId shard, boolean besides) implements ShardRequest {}

    /** @param successor the history of the shard that took its place */
    public record Demote(ShardId shard, Optional<Boolean> forGood, Optional<Bytes> successor) implements ShardRequest {}

    public record Fork(
            Lsn common,
            @OrNull Optional<String> doubt,
            @IfSet boolean successorRemoved) {}

    /** Asks a former primary whether a successor holds its entries up to {@code last} now. */
    public record UpTo(ShardId shard, Lsn last) implements ShardRequest {}

    /**
     * @param objection why there is no proof; empty if there is one
     * @param successorRemoved whether an operator has removed the successor, and it has not held the log since
     */
    public record Held(
            boolean proven, @IfSet String objection, @IfSet boolean successorRemoved) {}

    public record Snapshot(long id) {}

    /** It has no bytes if it is not ready yet, and the state's LSN if it is the last. */
    public record Page(Optional<Bytes> bytes, Optional<Lsn> lsn) {}

    public record Complete(ShardId shard, long waitMillis) implements ShardRequest {}

    public record Completed(List<String> shortfalls) {}

    /** @param writer the shard that is to be archived there, for its leader */
    public record Probe(String place, Optional<Marker> marker, Optional<ShardId> writer) {
        public Probe(String place, Optional<Marker> marker) {
            this(place, marker, Optional.empty());
        }
    }

    /** An object by which nodes find out whether they share a directory. */
    public record Marker(UUID id, MarkerStep step) {}

    /** What a node does with a {@link Marker}. */
    public enum MarkerStep {
        LEAVE,
        FIND,
        /** Replaces it with the archive's lasting marker; from feature level 13. */
        KEEP,
        REMOVE
    }

    /**
     * @param marked whether the marker is at the place now; empty if the node did not look
     * @param ageSeconds of the oldest piece that the writer would continue, or 0 without any; empty if the node did not look
     */
    public record Probed(Optional<String> problem, Optional<Boolean> marked, Optional<Long> ageSeconds) {
        public static Probed failed(String problem) {
            return new Probed(Optional.of(problem), Optional.empty(), Optional.empty());
        }
    }

    private LogOps() {}
}
