package io.quorate.statemachine.raft.sync;

import io.quorate.statemachine.raft.compat.RatisThreads;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what one group's peer has promised durable: its term, its vote and its configuration. Made by {@link RaftSync#register}.
 *
 * <p>Guarantee: when {@link #ensureVoteDurable} returns, the term and the vote that Ratis held when it was called survive a power
 * loss, in {@code raft-meta} and in the {@link VoteMirror}. As long as nothing has changed, which is nearly always, a call
 * compares two references and does no I/O.
 *
 * <p>The mirror also closes a race of Ratis 3.3.1 (read in its source). {@code LeaderElection} synchronizes on a wrapper of its
 * own instead of the division, so that {@code ServerState.initElection} raises the term, votes for itself and writes {@code
 * raft-meta} beside a vote or append request that runs under the division's lock. Then a reply can carry a term that is not
 * written yet, and a slow write of (T, self) can end after the write of a vote in T+1 and replace it on disk. The mirror never
 * goes back, takes in the term of the reply, and wins at the next start. For the same reason an election that was overtaken can
 * end in {@code changeToLeader} of a later candidacy; see {@link #leaderChanged}.
 *
 * <p>Thread-safe. A failure is final: every later call fails with the same cause.
 */
public final class GroupSync {
    private static final Logger log = LoggerFactory.getLogger(GroupSync.class);
    private static final String CONFIGURATION_FILE = "raft-meta.conf";

    /** For a thread that was held up as this peer begins to lead; others elect another one meanwhile. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final RaftGroupId groupId;
    private final RaftStorage storage;
    private final Path current;
    private final DirectorySync directorySync;
    private final SyncFailureListener failures;
    private final Optional<SnapshotInstallSync> install;
    private final AppendGate appends = new AppendGate();
    private final Optional<PeerMemory> memory;
    private volatile Optional<GroupLog> raftLog = Optional.empty();
    private volatile RollbackCheck rollback = RollbackCheck.NONE;
    private volatile Optional<LogRoom> logRoom = Optional.empty();

    /** Content of the mirror. Invariant: durable, and follows all earlier ones. Written under this. */
    private volatile VoteRecord promised = new VoteRecord(0, "");

    /** What Ratis had written when {@link #promised} was last brought up to it; null before the start. Written under this. */
    private volatile RaftStorageMetadata seen;

    /** Index of the newest configuration since the group was opened. Guarded by this. */
    private long newestConfiguration = -1;

    /** Written under this, once. */
    private volatile SyncFailedException failure;

    GroupSync(
            RaftGroupId groupId,
            RaftStorage storage,
            DirectorySync directorySync,
            SyncFailureListener failures,
            Optional<SnapshotInstallSync> install,
            Optional<PeerMemory> memory) {
        this.groupId = groupId;
        this.storage = storage;
        this.current = storage.getStorageDir().getCurrentDir().toPath();
        this.directorySync = directorySync;
        this.failures = failures;
        this.install = install;
        this.memory = memory;
    }

    /**
     * Makes durable what was found, up to the directory that holds the groups: a killed process may have left it unsynced. Ratis
     * reads {@code raft-meta} for good only after {@code StateMachine.initialize}, so a promise that it does not hold is put back.
     */
    synchronized void start() {
        Path root = storage.getStorageDir().getRoot().toPath().toAbsolutePath();
        try {
            promised = VoteMirror.read(current).orElse(promised);
            VoteRecord earlier = memory.map(PeerMemory::vote).orElse(promised);
            if (!promised.mayFollow(earlier)) {
                promised = earlier; // of an earlier stay in this group
            }
            VoteRecord found = recordOf(present());
            if (!found.mayFollow(promised)) {
                log.warn("[{}] raft-meta holds {}, but {} was promised: put back", groupId, found, promised);
                storage.getMetadataFile()
                        .persist(RaftStorageMetadata.valueOf(promised.term(), RaftPeerId.valueOf(promised.votedFor())));
            }
            directorySync.sync(root.getParent());
            directorySync.sync(root);
        } catch (IOException | CorruptFormatException e) {
            throw fail("what was found at the start", e);
        }
        ensureVoteDurable();
    }

    /**
     * To be called from {@code notifyLeaderChanged}, which Ratis calls under the division's lock before a leader appends or sends
     * anything. Blocks until the vote is durable that made this peer a leader.
     *
     * <p>If it throws, the leader is not started; but Ratis appends a leader's first entry to the log even where it stops one that was
     * never started ({@code LeaderStateImpl.stop} asks for it). That entry would stand in the log under a term in which another peer may
     * lead, or let a peer that lacks entries look as though it had them. So the log is closed first.
     *
     * @throws SyncFailedException if it could not be made durable
     * @throws MustReopenException if this peer is to lead a term in which it voted for somebody else (an election that was
     *     overtaken, see above), or lacks entries that it had before it left the group, or while entries of an earlier leader are on
     *     their way into its log, or its log is being truncated, or was since it noted what its followers need
     */
    public void leaderChanged(RaftPeerId self, RaftPeerId leader) {
        if (!self.equals(leader)) {
            ensureVoteDurable();
            return;
        }
        try {
            ensureVoteDurable();
            Optional<String> why = reasonNotToLead(self);
            if (why.isPresent()) {
                throw refuse(self, why.get());
            }
        } catch (SyncFailedException e) {
            raftLog.ifPresent(closing -> close(closing, e));
            throw e;
        }
    }

    private Optional<String> reasonNotToLead(RaftPeerId self) {
        if (!promised.votedFor().equals(self.toString())) {
            return Optional.of("it promised " + promised);
        }
        // An election that won but was held up finds a candidate of a later term, whose own election goes on: it
        // would lead that term by the votes of its own.
        if (RatisThreads.isOvertaken(Thread.currentThread())) {
            return Optional.of("its election was overtaken by another one of its own, which has not ended");
        }
        if (!remembersItsLog()) {
            return Optional.of("it left this group before, has joined it again, and lacks entries that it had");
        }
        if (!rollback.mayElect(self.toString())) {
            return Optional.of("it lacks entries that another member knows to be committed");
        }
        if (!appends.awaitEarlier(PATIENCE)) {
            return Optional.of("entries of an earlier leader are still on their way into its log");
        }
        if (!raftLog.map(GroupLog::awaitTruncations).orElse(true)) {
            return Optional.of("its log is still being truncated: it would count entries as on its disk"
                    + " by what lay there before");
        }
        if (raftLog.map(GroupLog::endsBeforeWhatFollowersNeed).orElse(false)) {
            return Optional.of("its log was truncated as it was elected");
        }
        return Optional.empty();
    }

    private synchronized SyncFailedException refuse(RaftPeerId self, String why) {
        return mustReopen(self + " was elected and must not lead: " + why);
    }

    private SyncFailedException mustReopen(String why) {
        if (failure == null) {
            failure = new MustReopenException("[" + groupId + "] " + why + "; open the group again");
            log.warn("{}", failure.getMessage());
            failures.syncFailed(groupId, failure);
        }
        return failure;
    }

    private void close(GroupLog closing, SyncFailedException why) {
        try {
            closing.close();
        } catch (IOException e) {
            why.addSuppressed(e);
            log.warn("[{}] the log of a leader that was refused cannot be closed", groupId, e);
        }
    }

    /** To be called before the group answers anybody. Without it acknowledgements are not held back by what is on the disk. */
    public void watch(GroupLog watched) {
        raftLog = Optional.of(watched);
    }

    /** {@link #ensureVoteDurable(long)} without a term of one's own to cover. */
    public void ensureVoteDurable() {
        ensureVoteDurable(0);
    }

    /**
     * Blocks until the present term and vote are durable.
     *
     * @param term what the message says; covered even if Ratis has not written it yet
     * @throws SyncFailedException if that failed, now or earlier; nothing that relies on the term or vote may leave this node
     */
    public void ensureVoteDurable(long term) {
        if (failure == null && present() == seen && promised.term() >= term) {
            return;
        }
        synchronized (this) {
            if (failure != null) {
                throw failure;
            }
            RaftStorageMetadata written = present();
            VoteRecord next = next(recordOf(written), term);
            if (seen == null || !next.equals(promised)) {
                store(next);
            }
            promised = next;
            seen = written;
        }
    }

    private VoteRecord next(VoteRecord written, long term) {
        VoteRecord next = promised;
        if (written.mayFollow(next)) {
            next = written;
        } else {
            log.warn("[{}] raft-meta went back from {} to {}; the promise is kept", groupId, promised, written);
        }
        return next.term() < term ? new VoteRecord(term, "") : next;
    }

    private void store(VoteRecord vote) {
        try {
            VoteMirror.write(current, vote, directorySync);
            log.debug("[{}] durable: {}", groupId, vote);
        } catch (IOException e) {
            throw fail("term " + vote.term() + " and vote '" + vote.votedFor() + "'", e);
        }
    }

    /**
     * To be called from {@code notifyConfigurationChanged}: Ratis has written the configuration just before, but does not sync the
     * rename. A checksummed copy is kept beside it ({@link ConfigurationMirror}).
     *
     * <p>Nothing may be thrown into the thread that applies ({@link RatisThreads#isApplying}): the failure is returned, and the caller must
     * apply nothing from this entry on. A leader goes on until its group is closed, and only its log has the configuration.
     *
     * @param index log index of the configuration
     * @return why {@code raft-meta.conf} does not hold a configuration at or after the index, or not durably
     * @throws SyncFailedException the same on any other thread
     * @throws MustReopenException if it came with a snapshot and is older than one that was written before, since the group was opened: a
     *     leader was deposed between {@link #enterInstall} and Ratis' own look at its term. The copy still holds the newer one
     */
    public Optional<SyncFailedException> configurationWritten(long index) {
        boolean applied = RatisThreads.isApplying();
        try {
            keepConfiguration(index, applied);
            return Optional.empty();
        } catch (SyncFailedException told) {
            if (applied) {
                return Optional.of(told);
            }
            throw told;
        }
    }

    /** @param applied from the log: it may be older than the one that came with the snapshot before it, which was the leader's newest */
    private synchronized void keepConfiguration(long index, boolean applied) {
        if (failure != null) {
            throw failure;
        }
        if (index < newestConfiguration && !applied) {
            throw mustReopen("was given the configuration of index " + index
                    + " by an earlier leader, and had that of index " + newestConfiguration);
        }
        newestConfiguration = Math.max(newestConfiguration, index);
        Path file = current.resolve(CONFIGURATION_FILE);
        try {
            byte[] bytes = Files.readAllBytes(file);
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            if (!entry.hasConfigurationEntry() || entry.getIndex() < index) {
                throw new IOException(file + " holds index " + entry.getIndex()
                        + (entry.hasConfigurationEntry() ? "" : " and no configuration"));
            }
            ConfigurationMirror.write(current, ByteBuffer.wrap(bytes), directorySync);
        } catch (IOException e) {
            throw fail("the configuration of index " + index, e);
        }
    }

    /**
     * To be called when Ratis has stopped applying at a configuration. It does so if it cannot write that, and only logs the cause. This
     * repeats the write, and tells the listener its failure or, if it succeeds now, that the group must be reopened.
     */
    public synchronized void stoppedAt(LogEntryProto configuration) {
        if (rewrite(configuration)) {
            mustReopen("could not write the configuration of index " + configuration.getIndex() + " at first");
        }
    }

    /**
     * If Ratis cannot write the configuration that came with a snapshot, it only answers with an error. It keeps both, so the peer would
     * go on with a configuration that a restart forgets.
     */
    private synchronized void afterInstall(LogEntryProto configuration) {
        long index = configuration.getIndex();
        if (index > newestConfiguration
                && raftLog.filter(open -> open.configurationIndex() == index).isPresent()) {
            rewrite(configuration);
        }
    }

    /** Writes a configuration as Ratis does, and returns true if it is durable. Otherwise the listener knows of a failure. */
    private boolean rewrite(LogEntryProto configuration) {
        if (failure != null) {
            return false;
        }
        try {
            try (OutputStream out = new AtomicFileOutputStream(
                    current.resolve(CONFIGURATION_FILE).toFile())) {
                configuration.writeTo(out);
            }
            ConfigurationMirror.write(current, ByteBuffer.wrap(configuration.toByteArray()), directorySync);
            newestConfiguration = Math.max(newestConfiguration, configuration.getIndex());
            return true;
        } catch (IOException e) {
            fail("the configuration of index " + configuration.getIndex(), e);
            return false;
        }
    }

    /**
     * Before entries are acknowledged to the leader. Ratis acknowledges entries that it is sent a second time at once, since they lie in
     * its cache, though the first write of them may still wait for a slow disk or have failed for good; a leader that counts such an
     * acknowledgement commits what a power loss takes back. The acknowledgement is lost instead, and the leader asks again.
     *
     * @param index last entry that is acknowledged
     * @throws SyncFailedException if the log is not on disk so far
     */
    void beforeAcknowledging(long index) {
        long flushed = raftLog.map(GroupLog::flushIndex).orElse(Long.MAX_VALUE);
        if (flushed < index) {
            throw new SyncFailedException(
                    "[" + groupId + "] entries up to " + index + " were sent again, but only those up to " + flushed
                            + " are on disk yet",
                    null);
        }
    }

    private boolean remembersItsLog() {
        return memory.isEmpty()
                || raftLog.flatMap(GroupLog::lastEntry)
                        .filter(last -> memory.get().isCovered(last.getTerm(), last.getIndex()))
                        .isPresent()
                || memory.get().isCovered(0, -1);
    }

    /**
     * Before a vote for somebody leaves.
     *
     * @throws SyncFailedException if this peer left the group before, and lacks entries that it had: it cannot tell whether the candidate
     *     has them
     */
    void beforeGranting() {
        if (!remembersItsLog()) {
            throw new SyncFailedException(
                    "[" + groupId
                            + "] left this group before, has joined it again, and votes for nobody until its log is as far as"
                            + " it was: " + memory.get(),
                    null);
        }
    }

    /** Must be called before the group answers any peer. */
    public void check(RollbackCheck check) {
        rollback = check;
    }

    boolean mayElect(String candidate) {
        return rollback.mayElect(candidate);
    }

    /** @throws SyncFailedException if a request or a granted vote could destroy committed entries */
    void checkRollback(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            if (!rollback.beforeAppend(append, promised.term())) {
                synchronized (this) {
                    throw mustReopen("has committed only elections since its log diverged from the leader's");
                }
            }
        } else if (message instanceof InstallSnapshotRequestProto install) {
            rollback.beforeInstall(install, promised.term());
        } else if (message instanceof RequestVoteReplyProto vote
                && !rollback.mayElect(vote.getServerReply().getRequestorId().toStringUtf8())) {
            throw new SyncFailedException("[" + groupId + "] the candidate lacks committed entries", null);
        }
    }

    /** Refuses the entries of a long catch-up that do not fit. */
    public void limitLog(LogRoom limit) {
        logRoom = Optional.of(limit);
    }

    /** As {@link LogRoom#admit}. */
    void checkRoom(AppendEntriesRequestProto append, long committed) {
        logRoom.ifPresent(limit -> limit.admit(append, committed));
    }

    /** Before a vote is decided, or entries are taken. */
    Passage enter() {
        return appends.enter();
    }

    /**
     * Before a part of a snapshot is taken. Ratis refuses one of an earlier leader, but puts the configuration that came with it in place
     * of its own all the same, and writes it ({@code SnapshotInstallationHandler.installSnapshotImpl}): a leader with such a configuration
     * would count the wrong voters. So Ratis must not see it.
     *
     * <p>After a failure there is no snapshot either: it would take the place of a log that alone has the newest configuration.
     *
     * @param leaderTerm in which it was sent
     * @throws SyncFailedException if this peer has come to a later term, or something could not be made durable
     */
    Passage enterInstall(long leaderTerm) {
        Passage passage = appends.enter();
        try {
            ensureVoteDurable();
            long term = promised.term();
            if (leaderTerm >= term) {
                return passage;
            }
            throw new SyncFailedException(
                    "[" + groupId + "] a part of a snapshot from the leader of term " + leaderTerm
                            + " comes late: this peer is in term " + term,
                    null);
        } catch (SyncFailedException e) {
            passage.close();
            throw e;
        }
    }

    /**
     * Does what {@link #enterInstall(long)} does, and then checks the disk. A refusal ends only the transfer, which the leader repeats.
     *
     * @throws SyncFailedException also if the rest of the snapshot does not fit
     */
    Passage enterInstall(InstallSnapshotRequestProto request, CopyRoom room) {
        Passage passage = enterInstall(request.getLeaderTerm());
        try {
            if (install.isPresent()) {
                install.get().beforeChunk(request.getSnapshotChunk(), room);
            }
            return () -> {
                try {
                    if (request.hasLastRaftConfigurationLogEntryProto()) {
                        afterInstall(request.getLastRaftConfigurationLogEntryProto());
                    }
                } finally {
                    passage.close();
                }
            };
        } catch (IOException e) {
            passage.close();
            throw new SyncFailedException(e.getMessage(), e);
        }
    }

    /** Deletes the chunks of a snapshot whose leader has gone silent. Waits for the chunk that Ratis may be handling. */
    public void discardAbandonedSnapshot() {
        Passage passage = appends.enter();
        try {
            if (install.isPresent()) {
                install.get().discardAbandoned(System.nanoTime());
            }
        } catch (IOException e) {
            log.warn("[{}] cannot delete an abandoned snapshot; the next one or a restart will", groupId, e);
        } finally {
            passage.close();
        }
    }

    /** Before an answer to a chunk of a snapshot leaves. */
    void beforeInstallReply() {
        if (install.isEmpty()) {
            return;
        }
        try {
            install.get().beforeReply();
        } catch (IOException e) {
            synchronized (this) {
                throw fail("an installed snapshot", e);
            }
        }
    }

    /** Compared by reference: Ratis keeps the very object that it wrote last, and replaces it at each write. */
    private RaftStorageMetadata present() {
        try {
            return storage.getMetadataFile().getMetadata();
        } catch (IOException e) {
            synchronized (this) {
                throw fail("the term and vote, which cannot be read,", e);
            }
        }
    }

    private static VoteRecord recordOf(RaftStorageMetadata metadata) {
        return new VoteRecord(metadata.getTerm(), metadata.getVotedFor().toString());
    }

    private SyncFailedException fail(String what, Exception cause) {
        if (failure == null) {
            failure = new SyncFailedException(
                    "[" + groupId + "] could not make " + what + " durable in " + current + ": " + cause
                            + "; the message that relies on it is withheld. Close the division, check the disk, start again",
                    cause);
            log.error("{}", failure.getMessage(), cause);
            failures.syncFailed(groupId, failure);
        }
        return failure;
    }
}
