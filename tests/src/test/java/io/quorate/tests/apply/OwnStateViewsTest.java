package io.quorate.tests.apply;

import static io.quorate.tests.apply.CountingReplica.ENTRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.tests.cluster.BlockedReads;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader of a view keeps its position while the state moves on, fails, is replaced or closes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OwnStateViewsTest {
    @TempDir
    Path directory;

    private final CountingBuild build = new CountingBuild(1, true, true);
    private final BlockedReads blocked = new BlockedReads();

    @AfterEach
    void release() {
        blocked.close();
    }

    private FutureTask<String> begin(Callable<String> read) throws InterruptedException {
        build.duringRead = blocked;
        FutureTask<String> task = new FutureTask<>(read);
        new Thread(task).start();
        blocked.awaitCalls(1);
        return task;
    }

    private static String digestOf(StateSnapshot snapshot) {
        return snapshot.view(Keyspace.USER)
                .get(Bytes.utf8("digest"))
                .orElseThrow()
                .utf8();
    }

    @Test
    void readersShareOneViewWhichClosesAfterTheLast() throws Exception {
        CountingReplica replica = new CountingReplica(build, directory).apply(ENTRY);
        FutureTask<String> slow = begin(() -> replica.read("slow"));
        assertThat(replica.read("")).isEqualTo("1@1");
        assertThat(replica.apply(ENTRY).read("")).isEqualTo("2@2");
        blocked.close();
        assertThat(slow.get()).isEqualTo("1@1");
        replica.store.close();
        assertThat(build.calls)
                .containsExactly(
                        "version 1", "apply", "view 1", "apply", "view 2", "close view 1", "close view 2", "close");
    }

    @Test
    void aFailedBatchStopsOnlyLaterReads() throws Exception {
        CountingReplica replica = new CountingReplica(build, directory).apply(ENTRY);
        FutureTask<String> slow = begin(() -> replica.read("slow"));
        assertThatThrownBy(() -> replica.apply(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("!"))))
                .hasMessageContaining("poison");
        assertThatThrownBy(() -> replica.read("")).hasMessageContaining("poison");
        assertThatThrownBy(
                        () -> digestOf(OwnStateStore.tryToCompare(replica.store).orElseThrow()))
                .hasMessageContaining("poison");
        blocked.close();
        assertThat(slow.get()).isEqualTo("1@1");
        assertThat(build.calls).doesNotContain("view 2");
    }

    @Test
    void aStateOutlastsItsViewThroughACopyAndAClose() throws Exception {
        CountingReplica standby = new CountingReplica(build, directory, Optional.empty(), true);
        StateSnapshot pinned = OwnStateStore.toCompare(standby.store);
        FutureTask<String> slow = begin(() -> digestOf(pinned));
        standby.apply(new CountingReplica(new CountingBuild(1, true, true), directory)
                .apply(ENTRY)
                .copy());
        assertThat(standby.read("")).isEqualTo("1@1");
        pinned.close();
        Thread.currentThread().interrupt(); // The close then does not wait for the digest.
        standby.store.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(build.calls).noneMatch(call -> call.startsWith("close"));
        blocked.close();
        assertThat(slow.get()).isEqualTo("1/0");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(build.calls).endsWith("close view 0", "close view 1", "close", "close"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDigestIsOfItsPositionAndIsComputedOnlyIfNeeded(boolean views) {
        CountingBuild counted = new CountingBuild(1, true, views);
        AtomicInteger digests = new AtomicInteger();
        counted.duringRead = digests::incrementAndGet;
        CountingReplica replica = new CountingReplica(counted, directory);
        OwnStateStore.toCompare(replica.store).close();
        try (StateSnapshot pinned = OwnStateStore.toCompare(replica.apply(ENTRY).store)) {
            assertThat(digests).hasValue(0);
            replica.apply(ENTRY);
            assertThat(digests).as("digests for which a write has waited").hasValue(views ? 0 : 1);
            assertThat(digestOf(pinned)).isEqualTo("1/1");
            assertThat(digests).hasValue(1);
        }
    }

    @Test
    void aDigestThatFailsBeforeABatchHaltsNothing() {
        CountingBuild failing = new CountingBuild(1, true, false);
        failing.duringRead = () -> {
            throw new IOException("out of order");
        };
        CountingReplica replica = new CountingReplica(failing, directory);
        try (StateSnapshot pinned = OwnStateStore.toCompare(replica.store)) {
            assertThat(replica.apply(ENTRY).read("")).isEqualTo("1@1");
            assertThatThrownBy(() -> digestOf(pinned)).hasMessageContaining("out of order");
        }
    }
}
