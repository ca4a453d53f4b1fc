package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.RestoredMessages;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveReading.Stage;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Progress;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/**
 * Makes a shard of an archive, past consensus: each member applies the archive by itself, and the shard is founded on what they have then.
 * So nothing is written to a Raft log. Three steps, in their order; behind any failure all may be repeated, and go on where they were.
 *
 * <p>Invariant: all founders begin with the same state, since its fingerprint is noted in the metadata once, and a member that has sealed another
 * one founds nothing. Blocking; failures of the cluster are {@link AdminException}s.
 */
public final class ShardRestore {
    /** Founders read their checkpoints once more, and are waited for as if at 10 MB/s. */
    private static final long NANOS_PER_BYTE = 100;

    /** The answers of a member that cannot begin or seal the state. */
    private static final Set<AdminError> REFUSALS = Set.of(AdminError.FAILED, AdminError.FEATURE_LEVEL);

    private enum Choice {
        INDEPENDENT,
        ACCEPTING
    }

    /** The archive cannot be restored with this build. */
    private static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Archive archive;
    private final Optional<String> place;
    private final Until until;
    private final Progress progress;
    private final Set<Choice> choices;
    private volatile Optional<String> warning = Optional.empty();

    /** The groups whose names were free until this restore reserved them. */
    private final Set<UUID> ownReservations = ConcurrentHashMap.newKeySet();

    /**
     * What came of it.
     *
     * @param last entry of the archive that the shard has
     * @param first entry of its own
     */
    public record Restored(Lsn last, Lsn first) {}

    /**
     * @param place of the archive, an absolute directory or in S3: members that find just this archive there read it by themselves, others are sent it
     * @param progress hears of the member that is furthest behind, from one thread at a time
     */
    public ShardRestore(ClusterAdmin admin, Archive archive, String place, Until until, Progress progress) {
        this(admin, archive, Optional.of(place), until, progress);
    }

    /** The same where the archive may have no place, as a snapshot has none: all members are sent it then. */
    public ShardRestore(ClusterAdmin admin, Archive archive, Optional<String> place, Until until, Progress progress) {
        this(admin, archive, place, until, progress, Set.of());
    }

    private ShardRestore(
            ClusterAdmin admin,
            Archive archive,
            Optional<String> place,
            Until until,
            Progress progress,
            Set<Choice> choices) {
        this.choices = choices;
        this.admin = admin;
        this.calls = admin.calls();
        this.archive = archive;
        this.place = place;
        // the archive may grow while it is read, and all members are to stop at one entry
        Lsn end = archive.manifest().end();
        this.until = until.lsn().compareTo(end) > 0 ? new Until(end, until.millis()) : until;
        this.progress = progress;
    }

    /**
     * Returns a restore of a test copy, which has no tie to its original or to that one's standbys, even if the original does not answer. It
     * makes no difference under the original's name in the original's cluster. Call this before the first step.
     */
    public ShardRestore independent() {
        return with(Choice.INDEPENDENT);
    }

    /**
     * Returns a restore that keeps the outcomes of the running build, where those differ from the acknowledged ones. It records a possible loss.
     * Call this before the first step.
     */
    public ShardRestore acceptingOutcomes() {
        return with(Choice.ACCEPTING);
    }

    private ShardRestore with(Choice choice) {
        Set<Choice> more = EnumSet.of(choice);
        more.addAll(choices);
        return new ShardRestore(admin, archive, place, until, progress, more);
    }

    /** Returns what {@link #open} has to say of the original. It is empty if the restore has not dealt with one, as under another name. */
    public Optional<String> warning() {
        return warning;
    }

    /** Takes the name and chooses the members, as {@link TypedAdmin#createShard} does; answers with the record for the next steps. */
    public ShardRecord reserve(ShardId shard, List<NodeId> nodes, int replicas) {
        return reserve(shard, nodes, replicas, Consensus.RAFT);
    }

    /** The same with a choice of the consensus engine. An archive does not depend on the engine of the shard that wrote it. */
    public ShardRecord reserve(ShardId shard, List<NodeId> nodes, int replicas, Consensus consensus) {
        List<String> source = new ArrayList<>(List.of("--archive", place.orElse("{source}")));
        if (until.lsn().compareTo(archive.manifest().end()) < 0) {
            source.addAll(List.of("--to-lsn", until.lsn().toString()));
        }
        if (until.millis() != Long.MAX_VALUE) {
            source.addAll(List.of("--to-time", "{time}"));
        }
        if (choices.contains(Choice.INDEPENDENT)) {
            source.add("--independent");
        }
        return reserve(shard, nodes, replicas, consensus, source);
    }

    /**
     * The same for a caller that knows how the restore is repeated. The status reports it as unfinished until {@link #open} has ended.
     *
     * @param source the options of {@code quorate restore} that say what is restored; they must hold no secret
     */
    public ShardRecord reserve(
            ShardId shard, List<NodeId> nodes, int replicas, Consensus consensus, List<String> source) {
        ShardOps.Create arguments = new ShardOps.Create(
                shard, archive.manifest().application(), true, Optional.of(replicas), nodes, true, consensus, false);
        boolean wasFree = find(shard).isEmpty();
        ShardRecord reserved = new ShardCreation(calls, line -> {}).reserve(arguments, calls.deadline());
        if (wasFree) {
            ownReservations.add(reserved.descriptor().groupId());
        }
        if (reserved.awaitsState()) {
            RestoreProgress.begin(
                    calls, reserved.descriptor(), source, archive.manifest().history());
        }
        return reserved;
    }

    private Optional<ShardRecord> find(ShardId shard) {
        return calls.shards(calls.deadline()).stream()
                .filter(record -> record.descriptor().shard().equals(shard))
                .findAny();
    }

    /**
     * Has every member apply the archive and make that durable, and lets the shard be founded; nothing if that was done before.
     *
     * @throws IOException if the archive cannot be read, a member does not take it, or members have come to different states
     */
    public void load(ShardRecord record) throws IOException {
        if (!record.awaitsState()) {
            return;
        }
        Map<String, String> fingerprints = loadAll(atFirstVersion(record.descriptor()));
        if (Set.copyOf(fingerprints.values()).size() > 1) {
            throw new IOException("the members have come to different states, since the archive changed in between "
                    + fingerprints + ": remove the shard, and restore again");
        }
        String chosen = fingerprints.values().iterator().next();
        calls.onMetadata(ShardOps.CHOOSE, new ShardOps.Choose(record.descriptor(), chosen));
    }

    /**
     * Frees the name after a {@link #load} that was refused, and waits for that. After an interruption or a member's silence the name stays
     * reserved, so that the restore can continue. A shard whose state was chosen is never removed, nor is the reservation of
     * another restore, which may still be running or may be continued.
     *
     * @return true if the name is free; a failure to free it is added to the given one as suppressed
     */
    public boolean releaseIfRefused(ShardRecord reserved, IOException failure) {
        if (!ownReservations.contains(reserved.descriptor().groupId())
                || Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .noneMatch(ShardRestore::isRefusal)) {
            return false;
        }
        ShardDescriptor shard = reserved.descriptor();
        try {
            calls.onMetadata(
                    BackupOps.DISCARD,
                    new BackupOps.Mark(
                            shard.shard(), BackupOps.Mark.NO_BACKUP, shard.chunkGroupId(), BackupOps.Stage.PLANNED, 0));
            return Attempts.settled(
                            calls.deadline(),
                            "removal of shard " + shard.shard(),
                            () -> find(shard.shard()),
                            left -> left.filter(record -> record.state() == ShardRecord.State.REMOVING)
                                    .isEmpty())
                    .isEmpty();
        } catch (AdminException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private static boolean isRefusal(Throwable cause) {
        return cause instanceof RefusedException
                || ArchiveRestore.isRefusal(cause)
                || cause instanceof AdminException answer && REFUSALS.contains(answer.kind());
    }

    /**
     * Returns the shard as its members load it. It was reserved at the oldest apply version of the metadata leader's build. A state brings
     * its own version, but a log must be replayed from the one that it began with.
     */
    private ShardDescriptor atFirstVersion(ShardDescriptor shard) throws IOException {
        ArchiveManifest manifest = archive.manifest();
        int first = manifest.firstApplyVersion().orElse(shard.applyVersion());
        if (first == shard.applyVersion()
                || manifest.path(Lsn.ZERO, until.lsn(), until.millis()).stream()
                        .anyMatch(piece -> piece.kind() == ArchivePiece.Kind.STATE)) {
            return shard;
        }
        if (first < shard.applyVersion()) {
            throw new RefusedException("this restore replays the log from apply version " + first
                    + ", but the oldest version of the build is " + shard.applyVersion()
                    + "; restore a later point, or with a build that has apply version " + first);
        }
        return new ShardDescriptor(
                shard.cluster(),
                shard.shard(),
                shard.generation(),
                shard.application(),
                first,
                shard.standby(),
                shard.peers(),
                shard.consensus());
    }

    /** Fingerprints by node; the first failure ends all. */
    private Map<String, String> loadAll(ShardDescriptor shard) throws IOException {
        ExecutorService threads = calls.threads().pool("restore", shard.peers().size(), Stop.INTERRUPT);
        try {
            CompletionService<Map.Entry<String, String>> members = new ExecutorCompletionService<>(threads);
            long[] applied = new long[shard.peers().size()];
            for (int i = 0; i < applied.length; i++) {
                Peer member = shard.peers().get(i);
                Progress ofMember = slowestOf(applied, i);
                members.submit(() -> Map.entry(member.id().node().value(), load(shard, member, ofMember)));
            }
            Map<String, String> fingerprints = new TreeMap<>();
            while (fingerprints.size() < applied.length) {
                Map.Entry<String, String> sealed = members.take().get();
                fingerprints.put(sealed.getKey(), sealed.getValue());
            }
            return fingerprints;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the restore of shard " + shard.shard() + " was interrupted");
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private Progress slowestOf(long[] applied, int member) {
        return (lsn, sentBytes) -> {
            synchronized (applied) {
                applied[member] = lsn;
                if (Arrays.stream(applied).allMatch(other -> other >= lsn)) {
                    progress.taken(lsn, sentBytes);
                }
            }
        };
    }

    private String load(ShardDescriptor shard, Peer member, Progress heard) throws IOException {
        String attempt = UUID.randomUUID().toString();
        String manifest = archive.manifest().identity();
        ShardOps.Preload arguments = new ShardOps.Preload(
                shard,
                Optional.of(member.id()),
                attempt,
                manifest,
                until.lsn(),
                until.millis(),
                place.filter(readable -> checksOutcomes()));
        try {
            ask(member, ShardOps.PRELOAD, arguments);
            if (!readsItself(member, arguments, heard)) {
                new ArchiveRestore(archive.another(), admin.tls(), admin.token(), heard)
                        .checkingOutcomes(checksOutcomes())
                        .preferring(at -> calls.localPort(at).map(port -> port.standbys()::take), calls.threads())
                        .send(shard.shard(), List.of(member.address()), until);
            }
            long deadline = calls.deadline();
            ShardOps.Sealed sealed = calls.eventually(
                    deadline,
                    "the restored state on node " + member.id().node(),
                    () -> calls.callLong(member, ShardOps.SEAL_PRELOAD, arguments, deadline));
            return sealed.firstState();
        } catch (IOException | AdminException e) {
            throw new IOException("node " + member.id().node() + ": " + e.getMessage(), e);
        }
    }

    /** Waits until it has; false if it gives up, or gets no further for as long as a call may take, as on a file system that hangs. */
    private boolean readsItself(Peer member, ShardOps.Preload arguments, Progress heard) {
        long deadline = calls.deadline();
        long bytes = 0;
        while (!ClusterCalls.remaining(deadline).isZero()) {
            ShardOps.Loaded now = ask(member, ShardOps.POLL_PRELOAD, arguments);
            if (now.stage() != Stage.READING) {
                return now.stage() == Stage.DONE;
            }
            if (now.bytes().orElse(0L) > bytes) {
                bytes = now.bytes().orElse(0L);
                deadline = calls.deadline();
                heard.taken(now.applied().orElse(0L), bytes);
            }
        }
        return false;
    }

    private <R> R ask(Peer member, AdminOperation<ShardOps.Preload, R> operation, ShardOps.Preload arguments) {
        long deadline = calls.deadline();
        return calls.eventually(
                deadline,
                "'" + operation + "' on node " + member.id().node(),
                () -> calls.call(member, operation, arguments, ClusterCalls.remaining(deadline)));
    }

    /**
     * Waits until the shard has a leader, sees that it ends where it should, and lets it take writes. What an attempt that was to stop earlier
     * has left out is sent through consensus.
     *
     * @throws IOException if it has more than was asked for
     * @throws AdminException {@code COMPLETE} if it takes writes already, or {@code RESTORE_FENCED} if it stays a standby, because a standby of
     *     its original was promoted or may be
     */
    public Restored open(ShardRecord reserved) throws IOException {
        Restored restored;
        try {
            restored = promote(reserved.descriptor());
        } catch (AdminException e) {
            if (e.kind() == AdminError.COMPLETE || e.kind() == AdminError.RESTORE_FENCED) {
                RestoreProgress.end(calls, reserved.descriptor());
            }
            throw e;
        }
        RestoreProgress.end(calls, reserved.descriptor());
        return restored;
    }

    /** After {@link #open}, says what may have happened to the shard's messages; empty if it exchanges none with other shards. */
    public Optional<String> warningOfMessages(ShardId shard) {
        return RestoredMessages.mayHaveMessages(archive.manifest().application())
                ? RestoredMessages.warning(calls, List.of(shard))
                : Optional.empty();
    }

    private boolean checksOutcomes() {
        return !choices.contains(Choice.ACCEPTING);
    }

    private Restored promote(ShardDescriptor shard) throws IOException {
        Lsn last = fill(shard);
        warning = new RestoredLineage(calls, archive, shard).settle(choices.contains(Choice.INDEPENDENT));
        return new Restored(
                last, new Lsn(admin.typed().promoteRestored(shard.shard()).lsn()));
    }

    /**
     * Does what {@link #open} does, but leaves the restore unfinished, so that another build can continue it.
     *
     * @return the last entry that the shard has
     */
    public Lsn pause(ShardRecord reserved) throws IOException {
        return fill(reserved.descriptor());
    }

    private Lsn fill(ShardDescriptor shard) throws IOException {
        long deadline = calls.deadline() + NANOS_PER_BYTE * archivedBytes();
        ReplicaStatus leader = calls.eventually(
                deadline, "leader of shard " + shard.shard(), () -> ClusterCalls.ready(calls.locateLeader(shard)));
        if (leader.life().orElse(0) > 0 && !leader.isStandby()) {
            throw new AdminException(
                    AdminError.COMPLETE,
                    "shard " + shard.shard() + " is complete and takes writes: there is nothing to go on with");
        }
        List<String> addresses = leader.peers().stream().map(Peer::address).toList();
        boolean hasLevel = leader.versions()
                .filter(versions -> versions.featureLevel() >= VersionSupport.OWNERSHIP)
                .isPresent();
        if (!checksOutcomes()) {
            Lsn first = archive.manifest().path(Lsn.ZERO, until.lsn(), until.millis()).stream()
                    .filter(piece -> piece.kind() == ArchivePiece.Kind.STATE)
                    .map(ArchivePiece::last)
                    .findFirst()
                    .orElse(Lsn.ZERO)
                    .next();
            calls.onMetadata(LossOps.RECORD, LossOps.ofOutcomes(shard, first, System.currentTimeMillis()));
        }
        return new ArchiveRestore(archive, admin.tls(), admin.token(), progress)
                .inherited(hasLevel)
                .checkingOutcomes(checksOutcomes())
                .send(shard.shard(), addresses, until);
    }

    private long archivedBytes() {
        return archive.manifest().path(Lsn.ZERO, until.lsn(), until.millis()).stream()
                .mapToLong(ArchivePiece::bytes)
                .sum();
    }
}
