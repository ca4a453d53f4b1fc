package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedServerPoolTest {
    private final List<Runnable> shared = new ArrayList<>();

    @Test
    void aClosingGroupWaitsForItsOwnTasksAndLeavesOtherGroupsRunning() throws InterruptedException {
        SharedServerPool closing = new SharedServerPool(shared::add);
        SharedServerPool other = new SharedServerPool(shared::add);
        closing.execute(() -> {
            throw new IllegalStateException();
        });
        other.execute(() -> {});
        closing.shutdown();
        assertThat(closing.awaitTermination(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThatThrownBy(() -> closing.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);

        assertThatThrownBy(shared.get(0)::run).isInstanceOf(IllegalStateException.class);
        assertThat(closing.awaitTermination(1, TimeUnit.DAYS)).isTrue();
        other.execute(() -> {});
        assertThat(shared).hasSize(3);
    }

    @Test
    void onlyTheWriterOfAFlushedLogRunsATaskItself(@TempDir Path directory) throws IOException {
        RaftGroup group = RaftNode.groupOf(1);
        RaftPeer self = group.getPeers().iterator().next();
        try (RaftNode node =
                        RaftNode.start(self, group, directory, Optional.empty(), parameters -> {}, properties -> {});
                RaftClient client = RaftNode.client(group)) {
            RaftNode.append(client, "note");
            RaftServer.Division division = node.division();
            AtomicInteger ran = new AtomicInteger();
            Runnable submit = () -> SharedServerPool.runOrHandOver(ran::incrementAndGet, division, shared::add);
            submit.run();
            assertThat(ran).hasValue(0);
            assertThat(shared).hasSize(1);

            String writer = Thread.getAllStackTraces().entrySet().stream()
                    .filter(thread -> Stream.of(thread.getValue())
                            .anyMatch(frame -> frame.getClassName().endsWith(".SegmentedRaftLogWorker")))
                    .map(thread -> thread.getKey().getName())
                    .findFirst()
                    .orElseThrow();
            await().until(() -> {
                Thread.ofPlatform().name(writer).start(submit).join();
                return ran.get() > 0;
            });
        }
    }

    @Test
    void aTaskThatTheSharedPoolRejectsIsNotAwaited() {
        SharedServerPool pool = new SharedServerPool(task -> {
            throw new RejectedExecutionException();
        });
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        pool.shutdown();
        assertThat(pool.isTerminated()).isTrue();
    }
}
