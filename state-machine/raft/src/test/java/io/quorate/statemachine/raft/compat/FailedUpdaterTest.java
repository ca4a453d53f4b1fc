package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.node.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedUpdaterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Ratis writes a configuration to a temporary file first. A pipe in its place holds the write, and then cannot be synced. */
    @Test
    void aDivisionClosesAlthoughItsApplyThreadFailsMeanwhile(@TempDir Path storage) throws Exception {
        RaftGroup group = RaftNode.groupOf(1);
        Path pipe = RaftNode.groupDirectory(storage).resolve("current/raft-meta.conf.tmp");
        try (RaftServer server = start(group, storage, pipe)) {
            RaftServer.Division division = server.getDivision(group.getGroupId());
            await().atMost(TIMEOUT).until(() -> someThreadIsIn("writeRaftConfiguration"));
            CompletableFuture<Void> closed = CompletableFuture.runAsync(division::close);
            await().atMost(TIMEOUT).until(() -> someThreadIsIn("stopAndJoin"));

            FailedUpdater.release(division);
            assertThat(closed).as("the thread has not failed yet").isNotDone();
            Files.newInputStream(pipe).close();

            await().atMost(TIMEOUT).until(() -> {
                FailedUpdater.release(division);
                return closed.isDone();
            });
            assertThat(division.getStateMachine().getLastAppliedTermIndex().getIndex())
                    .isEqualTo(-1);
        }
    }

    private static RaftServer start(RaftGroup group, Path storage, Path pipe) throws IOException {
        RaftPeer self = group.getPeers().iterator().next();
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, Integer.parseInt(self.getAddress().split(":")[1]));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
                        makePipe(pipe);
                    }
                })
                .build();
        server.start();
        return server;
    }

    private static void makePipe(Path pipe) {
        try {
            new ProcessBuilder("mkfifo", pipe.toString()).start().onExit().join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean someThreadIsIn(String method) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getMethodName().equals(method));
    }
}
