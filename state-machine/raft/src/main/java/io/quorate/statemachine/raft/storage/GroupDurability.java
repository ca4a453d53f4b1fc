package io.quorate.statemachine.raft.storage;

import io.quorate.statemachine.raft.compat.SegmentChannel;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.sync.AppliedBound;
import io.quorate.statemachine.raft.sync.CommittedFloor;
import io.quorate.statemachine.raft.sync.DirectorySync;
import io.quorate.statemachine.raft.sync.DivisionLog;
import io.quorate.statemachine.raft.sync.GroupLog;
import io.quorate.statemachine.raft.sync.GroupSync;
import io.quorate.statemachine.raft.sync.LogDirectorySync;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.raft.sync.RollbackCheck;
import io.quorate.statemachine.raft.sync.SnapshotInstallSync;
import io.quorate.statemachine.store.apply.ApplyLedger;
import io.quorate.wal.engine.LogGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;

/** All fsyncs that Ratis leaves out, of one group, for as long as it is open: see {@link io.quorate.statemachine.raft.sync}. */
public final class GroupDurability implements ApplyLedger {
    private final RaftSync sync;
    private final RaftGroupId groupId;
    private final GroupSync group;
    private final LogDirectorySync log;
    private final SnapshotInstallSync install;
    private final Path current;
    private final CommittedFloor floor;
    private final long appliedBefore;
    private final GroupLog raftLog;
    private final RaftServer.Division division;

    /** As on disk. Owned by the thread that applies. */
    private AppliedBound bound;

    /**
     * Makes durable what is on disk, before the group answers anybody.
     *
     * @param server that opens the group
     */
    public GroupDurability(RaftSync sync, RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        this.sync = sync;
        this.groupId = groupId;
        this.division = server.getDivision(groupId);
        this.current = storage.getStorageDir().getCurrentDir().toPath();
        Path snapshots = storage.getStorageDir().getStateMachineDir().toPath();
        Path temporary = storage.getStorageDir().getTmpDir().toPath();
        this.install = new SnapshotInstallSync(temporary, snapshots, DirectorySync.FSYNC);
        install.recover();
        this.group = sync.register(groupId, storage, Optional.of(install));
        this.log = new LogDirectorySync(
                current, RaftServerConfigKeys.Log.queueElementLimit(server.getProperties()), directory -> {
                    DirectorySync.FSYNC.sync(directory);
                    SegmentChannel.install(division); // The first flush of each segment comes here.
                });
        RaftView view = new RaftView(() -> server, groupId, log::truncations);
        this.raftLog = new DivisionLog(view::open, log);
        group.watch(raftLog);
        try {
            this.bound = AppliedBound.open(current, AppliedBound.presentBoot());
            this.appliedBefore =
                    Math.max(bound.index(), CommittedFloor.read(current).orElse(-1));
            this.floor = CommittedFloor.open(current);
        } catch (IOException | RuntimeException e) {
            sync.unregister(groupId);
            throw e;
        }
    }

    /** Has a guard check this group's votes and truncations. Must be called after the log is open, and before the group runs. */
    public void guardBy(LogGuard guard) throws IOException {
        group.check(
                new RollbackCheck(guard, CommittedFloor.read(current).orElse(-1), this::termAt, this::committedIndex));
    }

    private long termAt(long index) {
        TermIndex entry = isClosing() ? null : division.getRaftLog().getTermIndex(index);
        return entry == null ? -1 : entry.getTerm();
    }

    public GroupSync group() {
        return group;
    }

    public LogDirectorySync log() {
        return log;
    }

    public SnapshotInstallSync install() {
        return install;
    }

    /** An index that nothing above was applied here before the group was opened. */
    @Override
    public long appliedBefore() {
        return appliedBefore;
    }

    /** Ratis closes a division by waiting for the thread that applies, which must not wait for anything then; whoever closes it. */
    @Override
    public boolean isClosing() {
        return division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    @Override
    public long committedIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /**
     * {@inheritDoc} By the thread that applies. That is a write without an fsync, but for the first entry after {@link #parked} and for
     * one that the log does not have on disk yet (a majority of others has it).
     */
    @Override
    public void applied(long index) throws IOException {
        boolean onDisk = index <= raftLog.flushIndex();
        boolean takesBack = bound.state() == AppliedBound.State.PARKED && index > bound.index();
        if (takesBack || !onDisk && index > bound.index()) {
            note(AppliedBound.State.RUNNING, onDisk ? bound.index() : index);
        }
        if (onDisk) {
            floor.advance(index);
        }
    }

    /** A server forgets a group that it removes before it closes the group, so this does not ask the server for the division. */
    @Override
    public boolean isOnDisk(long index) {
        return index <= new DivisionLog(() -> Optional.of(division), log).flushIndex();
    }

    /** Notes, durably, that nothing behind an entry was applied, nor will be without a note: by the thread that applies. */
    @Override
    public void parked(long lastApplied) throws IOException {
        note(AppliedBound.State.PARKED, Math.max(lastApplied, appliedBefore));
    }

    private void note(AppliedBound.State state, long index) throws IOException {
        AppliedBound next = new AppliedBound(state, bound.boot(), index);
        next.write(current);
        bound = next;
    }

    /**
     * Reports why the apply thread has ended, if it did so at a configuration. Must be called on that thread, while the log is open.
     *
     * @param lastIndex the last entry that Ratis has given to the state machine, or -1
     */
    public void stoppedAfter(long lastIndex) throws IOException {
        RaftLog entries = division.getRaftLog();
        long next = Math.max(lastIndex, entries.getSnapshotIndex()) + 1;
        LogEntryProto entry = entries.isOpened() && next <= committedIndex() ? entries.get(next) : null;
        if (entry != null && entry.hasConfigurationEntry()) {
            group.stoppedAt(entry);
        }
    }

    /**
     * Closes the division, too, if that is not what calls this: of one that could not be opened, and that Ratis has forgotten, the log,
     * the threads and the lock of the directory would be held for ever.
     *
     * @param last done once nothing more is applied
     */
    public void close(Runnable last) throws IOException {
        division.close();
        last.run();
        sync.unregister(groupId);
        floor.close();
    }
}
