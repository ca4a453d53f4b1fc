package io.quorate.paxos.storage;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.Vote;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One open group's part of the {@link AcceptorLog}. One thread at a time appends; any thread may call the other methods. */
public final class GroupRecords implements Closeable {
    /** Hears the outcome of appends, usually on the writer's thread. It must not block. */
    public interface Listener {
        /** The records up to this sequence number are on disk and can be read. */
        void durable(long sequence);

        /** Later appends are dropped. A prefix of the records that were not reported durable may be found when the group is reopened. */
        void failed(AcceptorLogException cause);
    }

    private final UUID group;
    private final AcceptorFiles files;
    private final BatchWriter writer;
    private final BatchWriter.Sender sender;
    private final Consumer<GroupRecords> onClose;
    private volatile boolean closed;

    GroupRecords(
            UUID group, AcceptorFiles files, BatchWriter writer, Listener listener, Consumer<GroupRecords> onClose) {
        this.group = group;
        this.files = files;
        this.writer = writer;
        this.sender = new BatchWriter.Sender(listener);
        this.onClose = onClose;
    }

    /** Reads what a replica starts from. Call this before the first append. */
    public Recovered recover(long checkpointIndex) {
        AcceptorState state = files.index().state(group).orElseThrow().state();
        try (VoteReader reader = files.reader()) {
            List<Vote> votes = reader.read(group, state.committed() + 1, Long.MAX_VALUE, Long.MAX_VALUE);
            return new Recovered(state, votes, checkpointIndex);
        }
    }

    /**
     * Queues a record without blocking; the listener hears the outcome. Once a state is durable, the votes up to its base are dropped.
     * After {@link #close}, this does nothing.
     *
     * @param sequence higher than that of the previous append
     * @throws IllegalArgumentException if the record exceeds the format's limit, see {@link AcceptorLog#MAX_PAYLOAD_BYTES}
     */
    public void append(long sequence, DurableRecord record) {
        if (sender.failure().isEmpty()) {
            submit(sequence, files.encode(StoredRecord.of(group, record)));
        }
    }

    /** The lock keeps a record from being queued after the group has been closed and perhaps reopened. */
    private synchronized void submit(long sequence, StoredRecord.Encoded record) {
        if (!closed) {
            writer.submit(sender, sequence, Optional.of(record));
        }
    }

    /**
     * Reads the newest durable votes of consecutive slots. It stops at {@code to}, at the end of the group's log, and before a vote
     * that takes the weight over {@code maxBytes}, unless that is the first.
     *
     * @return no votes if {@code from} is outside of the group's log; {@link Vote#damaged} for a slot that cannot be read, whose place
     *     {@link AcceptorLog#problem} names
     */
    public List<Vote> read(long from, long to, int maxBytes) {
        try (VoteReader reader = files.reader()) {
            return reader.read(group, from, to, maxBytes);
        }
    }

    /** Blocks until all earlier appends are durable. A listener must not call this. */
    public void flush() throws AcceptorLogException {
        writer.await(Optional.empty());
        if (sender.failure().isPresent()) {
            throw sender.failure().get();
        }
    }

    /**
     * Removes the votes that this group has dropped from the disk. All groups share the files, so this copies the live records of every group.
     * It blocks as {@link #flush} does.
     *
     * @return completes on the writer's thread when the files that held those votes are deleted
     */
    public CompletableFuture<Void> eraseDropped() throws AcceptorLogException {
        flush();
        CompletableFuture<Void> done = files.requestRewrite();
        flush(); // This wakes the writer, or finds that it has stopped.
        return done;
    }

    /** Stops the calls of the listener, except for one that has begun. Does not block; queued records are still written. */
    @Override
    public synchronized void close() {
        closed = true;
        sender.mute();
        onClose.accept(this);
    }

    void fail(AcceptorLogException cause) {
        sender.fail(cause);
    }
}
