package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.raft.node.RaftNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails where a release of Ratis is built otherwise: then look how its threads wait, and whether this is still needed. */
class UpdaterSignalTest {
    @TempDir
    Path directory;

    private static long waitsOfTheUpdater() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .filter(thread -> thread.getThreadName().contains("StateMachineUpdater"))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }

    private static long waitsInASecond() throws InterruptedException {
        long before = waitsOfTheUpdater();
        Thread.sleep(1000);
        return waitsOfTheUpdater() - before;
    }

    @Test
    void anIdleGroupIsNotLookedAtTenTimesASecondAndAppliesAtOnce() throws IOException, InterruptedException {
        RaftGroup group = RaftNode.groupOf(1);
        RaftPeer self = group.getPeers().iterator().next();
        try (RaftNode node =
                        RaftNode.start(self, group, directory, Optional.empty(), parameters -> {}, properties -> {});
                RaftClient client = RaftNode.client(group)) {
            RaftNode.append(client, "before");
            UpdaterSignal.replace(node.division());
            UpdaterSignal.replace(node.division());
            Awaitility.await("ten by Ratis' own signal")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> waitsInASecond() <= 1);
            RaftNode.append(client, "after");
        }
    }
}
