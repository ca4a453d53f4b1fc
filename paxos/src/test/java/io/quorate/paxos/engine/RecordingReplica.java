package io.quorate.paxos.engine;

import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.LogGuard;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The node's side of a group, with a list of texts as its state. A checkpoint is a file with the epoch, the index and the texts. */
final class RecordingReplica implements GroupListener {
    final ConsensusGroup group;
    final List<String> texts = new CopyOnWriteArrayList<>();
    final CompletableFuture<Throwable> logFailure = new CompletableFuture<>();
    /** May block; false halts the replica. */
    volatile Predicate<String> applies = text -> true;

    volatile LogGuard guard = LogGuard.NONE;

    volatile boolean failsToInstall;
    /** Runs at the beginning of a restore, and may block. */
    volatile Runnable restoring = () -> {};

    volatile Runnable verifying = () -> {};
    /** Runs before the newest checkpoint is looked up, and may block. */
    volatile Runnable listing = () -> {};

    volatile int installed;
    volatile long sentIndex = -1;
    volatile long lastTextIndex = -1;
    volatile boolean hasLed;
    /** How many entries were announced to follow another at once. */
    final AtomicInteger batched = new AtomicInteger();

    volatile boolean closed;

    private final Path directory;
    private long epoch;
    private long index = -1;

    /** The replica did not lead, or was deposed before it had applied the proposal. */
    static final class NotLeaderException extends IOException {
        private static final long serialVersionUID = 1;

        NotLeaderException(String message) {
            super(message);
        }
    }

    /** A proposal whose future gives its index. */
    private record Append(Bytes payload, CompletableFuture<Long> index) implements Proposal {
        @Override
        public boolean tryHandOver() {
            return true;
        }

        @Override
        public void placed(long epoch, long at) {
            // Only the delivery counts here.
        }

        @Override
        public void failed(RejectReason reason, String message) {
            String why = reason + ": " + message;
            index.completeExceptionally(
                    reason == RejectReason.NOT_LEADER ? new NotLeaderException(why) : new IOException(why));
        }
    }

    RecordingReplica(ConsensusGroup group, Path directory) {
        this.group = group;
        this.directory = directory;
    }

    CompletableFuture<Long> append(String text) {
        Append append = new Append(Bytes.utf8(text), new CompletableFuture<>());
        group.propose(append);
        return append.index();
    }

    synchronized long appliedIndex() {
        return index;
    }

    synchronized void checkpoint() throws IOException {
        Files.createDirectories(directory);
        Bytes state = Bytes.utf8(epoch + "\n" + index + "\n" + String.join("\n", texts));
        DurableFiles.replace(directory.resolve("state"), state.buffer());
    }

    @Override
    public LogGuard guard() {
        return guard;
    }

    @Override
    public synchronized Optional<StateCheckpoint> restore(long logEnd) throws IOException {
        restoring.run();
        Optional<StateCheckpoint> newest = newestCheckpoint();
        if (newest.isPresent()) {
            epoch = newest.get().epoch();
            index = newest.get().index();
            texts.clear();
            texts.addAll(Files.readAllLines(directory.resolve("state")).stream()
                    .skip(2)
                    .toList());
        }
        return newest;
    }

    @Override
    public boolean apply(ChosenEntry entry, boolean more) {
        batched.addAndGet(more ? 1 : 0);
        String text = entry.payload().utf8();
        if (!text.isEmpty() && !applies.test(text)) {
            entry.proposal().ifPresent(proposal -> proposal.failed(RejectReason.UNAVAILABLE, "halted"));
            return false;
        }
        synchronized (this) {
            if (entry.index() != index + 1 || entry.epoch() < epoch) {
                throw new IllegalStateException(entry + " does not follow index " + index + " in epoch " + epoch);
            }
            epoch = entry.epoch();
            index = entry.index();
            if (!text.isEmpty()) {
                lastTextIndex = index;
                texts.add(text);
            }
        }
        entry.proposal().ifPresent(proposal -> ((Append) proposal).index().complete(entry.index()));
        return true;
    }

    @Override
    public Optional<StateCheckpoint> newestCheckpoint() throws IOException {
        listing.run();
        if (!Files.exists(directory.resolve("state"))) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(directory.resolve("state"));
        return Optional.of(new StateCheckpoint(Long.parseLong(lines.get(0)), Long.parseLong(lines.get(1)), directory));
    }

    @Override
    public void sending(long checkpointIndex, long sizeBytes) {
        sentIndex = checkpointIndex;
    }

    @Override
    public void verify(StateCheckpoint received) {
        verifying.run();
    }

    @Override
    public boolean install(StateCheckpoint received) throws IOException {
        if (failsToInstall) {
            throw new IOException("the store is out of order");
        }
        DurableFiles.deleteTree(directory);
        Files.move(received.directory(), directory);
        restore(-1);
        installed++;
        return true;
    }

    @Override
    public long compactableUpTo(long slowest) throws IOException {
        return newestCheckpoint().map(StateCheckpoint::index).orElse(-1L);
    }

    @Override
    public void leaderReady() {
        hasLed = true;
    }

    @Override
    public void leaderLost() {
        // No append is queued here.
    }

    @Override
    public void logFailed(Throwable cause) {
        logFailure.complete(cause);
    }

    @Override
    public CompletableFuture<Void> pauseProposals() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void resumeProposals() {
        // No append is queued here.
    }

    @Override
    public void close() {
        closed = true;
    }
}
