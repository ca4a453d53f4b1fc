package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.quorate.statemachine.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCacheTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int SEGMENT_BYTES = 64 << 10;

    private final RaftGroup group = RaftNode.groupOf(1);

    @TempDir
    Path directory;

    private RaftNode start(long cachedBytes) throws IOException {
        RaftPeer self = group.getPeers().iterator().next();
        return RaftNode.start(self, group, directory, Optional.empty(), parameters -> {}, properties -> {
            RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
            RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(cachedBytes));
            RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 100);
        });
    }

    @Test
    void aReplicaThatLagsKeepsOnlyTheSegmentThatItAppliesAndLosesNothing() throws IOException {
        List<String> notes =
                IntStream.range(0, 40).mapToObj(i -> i + "x".repeat(15_000)).toList();
        try (RaftNode node = start(100L * SEGMENT_BYTES);
                RaftClient client = RaftNode.client(group)) {
            RaftNode.append(client, "first");
            RaftLog log = node.division().getRaftLog();
            LogCache cache = new LogCache(node.division());
            long end = log.getLastCommittedIndex() + notes.size();
            CompletableFuture<Void> resume = new CompletableFuture<>();
            node.stateMachine().stallUntil(resume);
            try {
                notes.forEach(note -> client.async().send(Message.valueOf(note)));
                await().atMost(TIMEOUT).until(() -> log.getLastCommittedIndex() == end);
                assertThat(cache.bytes()).isGreaterThan(9L * SEGMENT_BYTES);
                assertThat(cache.spareBytes()).isGreaterThan(8L * SEGMENT_BYTES);

                cache.shed();

                // The second one has the end of the log, and goes when a later entry is committed.
                assertThat(cache.bytes()).isBetween(SEGMENT_BYTES / 2L, 2L * SEGMENT_BYTES);
            } finally {
                resume.complete(null);
            }
            await().atMost(TIMEOUT).until(() -> node.stateMachine().notes().size() > notes.size());
            assertThat(node.stateMachine().notes().stream().skip(1).toList().equals(notes))
                    .isTrue();
        }
    }

    /** The closing thread takes the lock early, which makes certain what is otherwise a race. */
    @Test
    void aLogClosesWhileItsEvictionWaitsForTheLock() throws IOException {
        try (RaftNode node = start(1);
                RaftClient client = RaftNode.client(group)) {
            RaftNode.append(client, "more than the cache holds");
            LogCacheEviction.openLog(node.division());
            RaftLog log = node.division().getRaftLog();
            ReentrantReadWriteLock lock = (ReentrantReadWriteLock) LogCacheEviction.LOCK.get(log);
            AwaitToRun evictor = (AwaitToRun) LogCacheEviction.EVICTOR.get(log);

            assertTimeoutPreemptively(TIMEOUT, () -> {
                lock.writeLock().lock();
                try {
                    await().atMost(TIMEOUT).until(() -> {
                        evictor.signal();
                        return Thread.getAllStackTraces().keySet().stream()
                                .anyMatch(thread ->
                                        thread.getName().contains("cacheEviction") && lock.hasQueuedThread(thread));
                    });
                    log.close();
                } finally {
                    lock.writeLock().unlock();
                }
            });

            assertThat(new LogCache(node.division()).isClosed()).isTrue();
        }
    }
}
