package io.quorate.cli.local;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Appends numbered entries to a shard of the log application, a few at a time, until it is stopped. */
public final class BackgroundFeed implements AutoCloseable {
    private static final long PAUSE_MILLIS = 100;

    private static final List<Bytes> ENTRIES = new AbstractList<>() {
        @Override
        public Bytes get(int position) {
            return Bytes.utf8("entry " + position);
        }

        @Override
        public int size() {
            return Integer.MAX_VALUE;
        }
    };

    private final ShardId shard;
    private final LogFeed feed;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final FutureTask<LogFeed> task;

    /** @param batch how many entries are sent together; the next ones follow 100 ms after their answers */
    public BackgroundFeed(QuorateClient client, ShardId shard, int batch) {
        this.shard = shard;
        this.feed = new LogFeed(client.shard(shard), ENTRIES);
        this.task = new FutureTask<>(() -> {
            do {
                feed.feedTo(feed.sent() + batch);
            } while (!stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            return feed;
        });
        DaemonThreads.named("feed").newThread(task).start();
    }

    public int acknowledged() {
        return feed.acknowledged().size();
    }

    /** Waits for the answers to this many further entries. */
    public void awaitMore(int entries) throws InterruptedException {
        feed.awaitAnswered(acknowledged() + feed.failed().size() + entries);
    }

    /** Sends no more, waits for the outstanding answers, and returns the record of all of them. */
    public LogFeed stop() throws InterruptedException {
        stopped.countDown();
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("appending to shard " + shard + " failed", e.getCause());
        }
    }

    /** Returns a check of replicas against the acknowledged entries; for use after {@link #stop}. */
    public LogCheck check(ClusterAdmin admin) {
        return new LogCheck(admin, shard, ENTRIES, feed.acknowledged());
    }

    @Override
    public void close() {
        task.cancel(true);
    }
}
