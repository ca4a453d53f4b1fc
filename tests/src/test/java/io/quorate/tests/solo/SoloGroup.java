package io.quorate.tests.solo;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A log of one member. Each entry is a file that is named by its index and holds its epoch and its payload. Each opening begins a new
 * epoch with an empty entry. One thread writes the log and makes the listener's ordered calls.
 */
final class SoloGroup implements ConsensusGroup, Membership {
    private final Peer self;
    private final Path directory;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private GroupListener listener;
    private volatile Status status = Status.CLOSED;
    private volatile long epoch;
    private volatile long first;
    private volatile long last;

    SoloGroup(Peer self, Path directory) throws IOException {
        this.self = self;
        this.directory = directory;
        try (Stream<Path> files = Files.list(directory)) {
            LongSummaryStatistics indices = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("\\d+"))
                    .mapToLong(Long::parseLong)
                    .summaryStatistics();
            first = indices.getCount() == 0 ? 0 : indices.getMin();
            last = indices.getCount() == 0 ? -1 : indices.getMax();
        }
    }

    /** Replays the log after the newest checkpoint, and then leads. */
    void start(GroupListener replica) throws IOException {
        listener = replica;
        try {
            Optional<StateCheckpoint> checkpoint = listener.restore(last);
            long applied = checkpoint.map(StateCheckpoint::index).orElse(-1L);
            if (last <= applied) {
                first = applied + 1;
                last = applied;
            }
            epoch = 1
                    + read(last)
                            .map(ChosenEntry::epoch)
                            .orElse(checkpoint.map(StateCheckpoint::epoch).orElse(0L));
            write(Bytes.EMPTY);
            status = Status.ELECTED;
            for (long index = applied + 1;
                    index <= last && listener.apply(read(index).orElseThrow(), index < last);
                    index++) {
                if (index == last) {
                    status = Status.LEADER;
                    listener.leaderReady();
                }
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void write(Bytes payload) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(Long.BYTES + payload.length());
        DurableFiles.writeAtomically(
                file(last + 1), entry.putLong(epoch).put(payload.buffer()).flip());
        last++;
    }

    private Path file(long index) {
        return directory.resolve(Long.toString(index));
    }

    @Override
    public void propose(Proposal proposal) {
        thread.execute(() -> {
            if (status != Status.LEADER || !proposal.tryHandOver()) {
                proposal.failed(RejectReason.UNAVAILABLE, "the only member does not lead");
                return;
            }
            try {
                write(proposal.payload());
                proposal.placed(epoch, last);
                listener.apply(new ChosenEntry(epoch, last, proposal.payload(), Optional.of(proposal)), false);
            } catch (IOException e) {
                listener.logFailed(e);
                proposal.failed(RejectReason.UNAVAILABLE, e.toString());
            }
        });
    }

    @Override
    public Optional<ChosenEntry> read(long index) throws IOException {
        try {
            Bytes entry = Bytes.wrap(Files.readAllBytes(file(index)));
            return Optional.of(
                    new ChosenEntry(entry.longAt(0), index, entry.slice(Long.BYTES, entry.length() - Long.BYTES)));
        } catch (NoSuchFileException compacted) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<Void> compact(Duration timeout) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        long upTo = listener.compactableUpTo(last);
                        while (first <= upTo) {
                            Files.delete(file(first++));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                thread);
    }

    @Override
    public Status status() {
        return status;
    }

    @Override
    public long epoch() {
        return status == Status.CLOSED ? 0 : epoch;
    }

    @Override
    public Optional<Peer> leader() {
        return status.leads() ? Optional.of(self) : Optional.empty();
    }

    @Override
    public List<Peer> peers() {
        return status == Status.CLOSED ? List.of() : List.of(self);
    }

    @Override
    public LogProgress progress() {
        long end = last;
        return new LogProgress(first, end, end, end, 0);
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return CompletableFuture.completedFuture(last);
    }

    @Override
    public CompletableFuture<Long> durableOn(Peer voter, long inEpoch, long index) {
        return CompletableFuture.completedFuture(last);
    }

    /** A halted replica stays a follower until it is opened again. */
    @Override
    public synchronized void setElectable(boolean electable) {
        if (!electable && status.leads()) {
            status = Status.FOLLOWER;
            listener.leaderLost();
        }
    }

    @Override
    public void campaign() {
        // The only member leads from the start.
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Duration timeout) {
        return onlyIf(peer.equals(self));
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Duration timeout) {
        return onlyIf(!peer.equals(self.id()));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout) {
        return onlyIf(target.equals(self.id()));
    }

    private static CompletableFuture<Void> onlyIf(boolean changesNothing) {
        return changesNothing
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new MembershipException("consensus solo has exactly one member"));
    }

    void close() throws IOException {
        synchronized (this) {
            status = Status.CLOSED;
        }
        thread.shutdown();
        try {
            if (!thread.awaitTermination(30, TimeUnit.SECONDS)) {
                throw new IOException("the log in " + directory + " does not close");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + directory + " was closed");
        }
        listener.close();
    }
}
