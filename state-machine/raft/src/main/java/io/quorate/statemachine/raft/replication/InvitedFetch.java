package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.replication.Invitation.Reply;
import io.quorate.statemachine.raft.replication.Invitation.State;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.transfer.CheckpointDownload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The follower's side of a Raft transfer: it fetches a checkpoint when a leader {@linkplain Invitation invites} it, and holds it until a
 * leader has Ratis {@linkplain io.quorate.statemachine.raft.sync.FetchedSnapshot install} it. Every checkpoint holds only committed entries,
 * so a download continues from its sender when the leader changes. Thread-safe; no method blocks.
 */
public final class InvitedFetch {
    /** An answer waits this long for the end of the download, so that the leader need not ask often. */
    private static final long ANSWER_MILLIS = 2_000;

    private static final long UNINVITED_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** A replica that applies entries, and has not been invited for this long, is getting the log after all. */
    private static final long APPLYING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A replica that cannot apply a checkpoint installs it all the same, and then halts with the reason. */
    private static final VersionRange ANY_VERSION = new VersionRange(1, Integer.MAX_VALUE);

    private final ReplicaDriver driver;
    private final RaftView view;
    private final CheckpointService service;
    private final CopyRoom room;
    private final Runnable reopen;
    private final UUID group;

    /** Stays until its checkpoint is installed or given up. */
    private volatile Optional<CheckpointDownload<StateCheckpoint>> download = Optional.empty();

    private volatile Optional<String> refusal = Optional.empty();

    /** Whether a download may have released the state since the last install. */
    private volatile boolean tried;

    private boolean running;
    private Optional<StateCheckpoint> ready = Optional.empty();
    /** The last checkpoint that was given to Ratis. The leader asks again if the acknowledgement is lost. */
    private Optional<TermIndex> taken = Optional.empty();
    /** Why the last download failed, until a leader has been told. */
    private Optional<String> failure = Optional.empty();

    private CompletableFuture<Void> ended = new CompletableFuture<>();
    private long invitedNanos;
    private long appliedWhenInvited;
    private boolean closed;

    public InvitedFetch(
            ReplicaDriver driver, RaftView view, CheckpointService service, CopyRoom room, Runnable reopen) {
        this.driver = driver;
        this.view = view;
        this.service = service;
        this.room = room;
        this.reopen = reopen;
        this.group = driver.state().descriptor().groupId();
    }

    synchronized CompletableFuture<Reply> answer(Invitation invitation) {
        if (closed || invitation.term() < view.term()) {
            return CompletableFuture.completedFuture(Reply.failed("its replica is closed, or knows a later term"));
        }
        invitedNanos = System.nanoTime();
        appliedWhenInvited = applied();
        long committed = view.committedIndex();
        Optional<TermIndex> present = Optional.of(invitation.newest())
                .filter(entry -> entry.getIndex() <= committed)
                .or(() -> taken.filter(
                        entry -> entry.getIndex() <= committed && entry.getIndex() >= invitation.minIndex()));
        if (present.isPresent()) {
            return CompletableFuture.completedFuture(Reply.ready(present.get(), 0));
        }
        if (ready.filter(held -> held.index() < invitation.minIndex()).isPresent()) {
            giveUp();
        }
        boolean idle = !running && ready.isEmpty() && failure.isEmpty();
        if (idle && !needsOwnState(committed)) {
            start(invitation);
        }
        if (!running && !idle) {
            return CompletableFuture.completedFuture(reply());
        }
        if (ended.isDone()) {
            ended = new CompletableFuture<>();
        }
        return ended.completeOnTimeout(null, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(due -> reply());
    }

    /** The trial of a save may release an own state, which would halt a replica that is still replaying its log. */
    private boolean needsOwnState(long committed) {
        return driver.state().keepsOwnState()
                && applied() < committed
                && !driver.health().isParked();
    }

    private long applied() {
        return driver.state().appliedIndex().value();
    }

    private void start(Invitation invitation) {
        CheckpointDownload<StateCheckpoint> started = service.fetch(
                driver,
                new CheckpointService.Sender(invitation.leader(), invitation.address()),
                invitation.minIndex(),
                ANY_VERSION,
                this::requireRoom,
                this::tryToOpen);
        download = Optional.of(started);
        running = true;
        started.result().whenComplete((checkpoint, thrown) -> finished(started, checkpoint, thrown));
    }

    private void tryToOpen(Path checkpoint) throws IOException {
        try {
            driver.refuseIfUnreadable(checkpoint);
        } finally {
            tried = true;
        }
    }

    private void requireRoom(long bytes) throws IOException {
        try {
            room.require(bytes);
            refusal = Optional.empty();
        } catch (IOException e) {
            refusal = Optional.of("cannot receive a checkpoint: " + e.getMessage());
            throw e;
        }
    }

    private synchronized void finished(
            CheckpointDownload<StateCheckpoint> which, StateCheckpoint checkpoint, Throwable thrown) {
        if (!download.equals(Optional.of(which))) {
            if (thrown == null) {
                service.giveBack(group, checkpoint);
            }
            return;
        }
        running = false;
        if (thrown == null) {
            ready = Optional.of(checkpoint);
        } else {
            download = Optional.empty();
            failure = Optional.of(String.valueOf(thrown.getMessage()));
        }
        ended.complete(null);
    }

    private synchronized Reply reply() {
        long sizeBytes =
                download.map(current -> current.progress().totalBytes()).orElse(0L);
        Optional<Reply> failed = failure.map(Reply::failed);
        failure = Optional.empty();
        return failed.or(() -> ready.map(held -> Reply.ready(entryOf(held), sizeBytes)))
                .orElseGet(() -> new Reply(
                        State.FETCHING,
                        0,
                        download.map(CheckpointDownload::index).orElse(-1L),
                        sizeBytes,
                        ""));
    }

    private static TermIndex entryOf(StateCheckpoint checkpoint) {
        return TermIndex.valueOf(checkpoint.epoch(), checkpoint.index());
    }

    /** Gives the caller the directory of the fetched checkpoint, if that ends at this entry. */
    public synchronized Optional<Path> take(TermIndex entry) {
        Optional<StateCheckpoint> found = ready.filter(held -> entryOf(held).equals(entry));
        if (found.isPresent()) {
            ready = Optional.empty();
            taken = Optional.of(entry);
            invitedNanos = System.nanoTime();
        }
        return found.map(StateCheckpoint::directory);
    }

    /** The replica has opened a received checkpoint. A download that is still under way is for a later one. */
    public synchronized void installed() {
        tried = false;
        refusal = Optional.empty();
        if (!running && ready.isEmpty()) {
            download.ifPresent(CheckpointDownload::installed);
            download = Optional.empty();
        }
    }

    /** Gives up what no leader asks for any more, and reopens a state that made room for it. Must not be called while a checkpoint is being opened. */
    public synchronized void expire(long nowNanos) {
        if (tried
                && !closed
                && nowNanos - invitedNanos > UNINVITED_NANOS
                && driver.state().isReleased()) {
            tried = false;
            reopen.run();
        }
        if (download.isPresent() || refusal.isPresent() || failure.isPresent()) {
            long silentNanos = nowNanos - invitedNanos;
            if (silentNanos > (applied() > appliedWhenInvited ? APPLYING_NANOS : UNINVITED_NANOS)) {
                refusal = Optional.empty();
                giveUp();
            }
        }
    }

    private void giveUp() {
        Optional<CheckpointDownload<StateCheckpoint>> last = download;
        download = Optional.empty();
        running = false;
        failure = Optional.empty();
        last.ifPresent(CheckpointDownload::cancel);
        ready.ifPresent(held -> service.giveBack(group, held));
        ready = Optional.empty();
    }

    public long receivedBytes() {
        return download.map(CheckpointDownload::receivedBytes).orElse(0L);
    }

    /** Returns why the last checkpoint did not fit on the disk. */
    public Optional<String> problem() {
        return refusal;
    }

    /** Keeps what has arrived for the replica's next opening. */
    public synchronized void close() {
        closed = true;
        giveUp();
    }
}
