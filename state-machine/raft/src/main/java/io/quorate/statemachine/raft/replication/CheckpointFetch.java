package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.transfer.CheckpointDownload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a halted replica past the entries of an apply version that its build has dropped, or to which it gives other outcomes. Ratis sends no
 * checkpoint to a follower that has the log, so the replica fetches one from another member, and is reopened from it.
 *
 * <p>The checkpoint is adopted only when the apply thread has passed its index in this replica's own log. All entries that it covers are then
 * committed here, and their configurations are stored, just as for a checkpoint of its own. The log and the votes are not touched.
 *
 * <p>Owned by the apply thread, which would otherwise only wait.
 */
public final class CheckpointFetch {
    private static final Logger log = LoggerFactory.getLogger(CheckpointFetch.class);
    private static final long POLL_MILLIS = 100;
    private static final Backoff PAUSES = Backoff.inNanos(Duration.ofMillis(200), Duration.ofSeconds(10));

    private final ReplicaDriver driver;
    private final AppliedState state;
    private final RaftView view;
    private final HostContext host;
    private final CheckpointService service;
    private final UUID group;
    private Optional<StateCheckpoint> received = Optional.empty();
    private boolean adopted;
    private int attempts;
    private long nextAttemptNanos = System.nanoTime();
    private String lastFailure = "";

    public CheckpointFetch(ReplicaDriver driver, RaftView view, HostContext host, CheckpointService service) {
        this.driver = driver;
        this.state = driver.state();
        this.view = view;
        this.host = host;
        this.service = service;
        this.group = state.descriptor().groupId();
    }

    /** Returns true if {@link #advance} has work for a halted replica. Does not block. */
    public boolean isDue() {
        return !adopted
                && state.needsReplacement()
                && state.mayBeReplaced()
                && (received.isPresent() || System.nanoTime() - nextAttemptNanos >= 0);
    }

    /**
     * Takes the next step at a committed entry that the replica cannot apply.
     *
     * @param abandon ends a transfer
     * @return true if a fetched checkpoint covers the entry, so that the apply thread must pass it
     */
    public boolean advance(long index, BooleanSupplier abandon) {
        try {
            if (received.isEmpty()) {
                received = Optional.of(fetch(index, abandon));
            }
            StateCheckpoint checkpoint = received.get();
            if (checkpoint.index() <= index) {
                received = Optional.empty();
                adopt(checkpoint);
            }
            return checkpoint.index() >= index;
        } catch (IOException | RuntimeException e) {
            nextAttemptNanos = System.nanoTime() + PAUSES.pause(attempts++);
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastFailure)) {
                log.info(
                        "[{}/{}] cannot fetch a checkpoint yet: {}",
                        host.self(),
                        state.descriptor().shard(),
                        failure);
            }
            lastFailure = failure;
            return false;
        }
    }

    private StateCheckpoint fetch(long minIndex, BooleanSupplier abandon) throws IOException {
        List<Peer> others = view.peers().stream()
                .filter(peer -> peer.role().holdsData() && !peer.id().equals(host.self()))
                .toList();
        IOException failure = new IOException("no other member has data");
        for (Peer other : others) {
            try {
                return fetchFrom(other, minIndex, abandon);
            } catch (IOException e) {
                failure = new IOException(other.id() + ": " + e.getMessage(), e);
            }
        }
        throw failure;
    }

    private StateCheckpoint fetchFrom(Peer source, long minIndex, BooleanSupplier abandon) throws IOException {
        CheckpointDownload<StateCheckpoint> download = service.fetch(
                driver,
                new CheckpointService.Sender(source.id(), source.address()),
                minIndex,
                state.support().applyVersions(),
                host.room(),
                checkpoint -> {});
        try {
            while (!abandon.getAsBoolean()) {
                try {
                    StateCheckpoint checkpoint = download.result().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                    download.installed();
                    return checkpoint;
                } catch (TimeoutException e) {
                    log.trace("group {} is still fetching a checkpoint", group);
                }
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        download.cancel();
        download.result().thenAccept(unused -> service.giveBack(group, unused));
        throw new IOException("the transfer was abandoned");
    }

    private void adopt(StateCheckpoint checkpoint) throws IOException {
        driver.adoptForRestart(checkpoint);
        adopted = true;
        log.info(
                "[{}/{}] reopens from another member's checkpoint at index {}",
                host.self(),
                state.descriptor().shard(),
                checkpoint.index());
        host.reopen(group);
    }

    /** Deletes a checkpoint that was fetched but not adopted. */
    public void discard() throws IOException {
        if (received.isPresent()) {
            DurableFiles.deleteTree(received.get().directory());
            received = Optional.empty();
        }
    }
}
