package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleStoresTest {
    private static final Bytes KEY = States.key(0);

    private final RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicBoolean quiet = new AtomicBoolean();
    private final AtomicBoolean backlog = new AtomicBoolean();
    private final AtomicBoolean full = new AtomicBoolean();
    private final IdleStores idle = new IdleStores(nanos::get, full::get, 0, HeapShares.ofJvm());
    private final List<StateStoreException> failures = new ArrayList<>();
    private StateStore store;
    private StateView view;

    @TempDir
    Path root;

    @BeforeEach
    void open() {
        store = idle.manage(
                factory.open(root.resolve("live"), Optional.empty()), quiet::get, backlog::get, failures::add);
        view = store.view(Keyspace.USER);
        States.put(store, 0, KEY, KEY);
    }

    @AfterEach
    void close() {
        store.close();
        factory.close();
    }

    private int openAfter(long seconds) {
        idle.closeUnused();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        idle.closeUnused();
        return idle.openCount();
    }

    @Test
    void unflushedWritesSurviveAndReachTheNextCheckpoint() {
        assertThat(openAfter(600)).isZero();
        assertThat(store.position()).isEqualTo(States.position(0));
        assertThat(idle.openCount()).isZero();
        States.put(store, 1, States.key(1), KEY);
        assertThat(openAfter(600)).isZero();
        store.checkpoint(root.resolve("checkpoint"));

        try (StateStore copy = factory.open(root.resolve("copy"), Optional.of(root.resolve("checkpoint")))) {
            assertThat(States.all(copy.view(Keyspace.USER))).hasSize(2).isEqualTo(States.all(view));
        }
    }

    @Test
    void aSnapshotAScanAndAFullDiskEachKeepItOpen() {
        try (StateSnapshot snapshot = store.snapshot()) {
            assertThat(openAfter(600)).isOne();
            assertThat(snapshot.view(Keyspace.USER).get(KEY)).contains(KEY);
        }
        view.scan(KEY, Optional.empty(), (key, value) -> {
            assertThat(openAfter(600)).isOne();
            return true;
        });
        full.set(true);
        assertThat(openAfter(600)).isOne();
        full.set(false);
        assertThat(openAfter(600)).isZero();

        store.close();
        assertThatThrownBy(() -> view.get(KEY)).hasMessageContaining("is closed");
        assertThat(failures).isEmpty();
    }

    @Test
    void itStaysOpenWhileEntriesWaitToBeApplied() {
        backlog.set(true);
        assertThat(openAfter(60)).isOne();
        backlog.set(false);
        assertThat(openAfter(1)).isZero();
    }

    @Test
    void itWaitsForItsTurnToOpenAndAFailedOpeningEndsATurn() {
        openAfter(600);
        AtomicInteger opening = new AtomicInteger();
        CompletableFuture<RocksDbStateStore> slow = new CompletableFuture<>();
        FutureTask<Optional<Bytes>> read = new FutureTask<>(() -> view.get(KEY));
        try {
            for (int i = 0; i < IdleStores.OPENED_AT_ONCE; i++) {
                new Thread(new FutureTask<>(() -> idle.inTurn(() -> {
                            opening.incrementAndGet();
                            return slow.join();
                        })))
                        .start();
            }
            await().until(() -> opening.get() == IdleStores.OPENED_AT_ONCE);
            Thread reader = new Thread(read);
            reader.start();
            await().until(() -> read.isDone() || reader.getState() == Thread.State.WAITING);
            assertThat(idle.openCount()).isZero();
        } finally {
            slow.completeExceptionally(new IOException("the disk failed"));
        }
        assertThat(read).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(Optional.of(KEY));
    }

    @Test
    void aSlowSteadyLoadSoonKeepsItOpen() {
        List<Integer> open = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            open.add(openAfter(20));
            view.get(KEY);
        }
        assertThat(open).containsExactly(0, 0, 1, 1);
        assertThat(root.resolve("live").toFile().list((directory, name) -> name.endsWith(".log")))
                .hasSize(1);
    }

    @Test
    void aStoreThatLostItsFilesIsReportedOnceAndNeverReadsAsEmpty() throws IOException {
        openAfter(600);
        for (Path file : DirectoryFiles.list(root.resolve("live"))) {
            Files.delete(file);
        }

        assertThatThrownBy(() -> view.get(KEY)).hasMessageContaining("cannot be opened again");
        assertThatThrownBy(() -> States.put(store, 1, KEY, KEY)).isInstanceOf(StateStoreException.class);
        assertThat(failures).hasSize(1);
    }

    @Tag("integration")
    @Test
    void writesThatRaceWithClosingAreKept() {
        CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
            for (int i = 1; i < 200; i++) {
                States.put(store, i, States.key(i), KEY);

                openAfter(600);
            }
        });
        while (!writing.isDone()) {
            openAfter(600);
        }
        writing.join();
        assertThat(States.all(view)).hasSize(200);
    }

    @Test
    void backgroundWorkDoesNotKeepItOpen() {
        quiet.set(true);
        for (int i = 0; i < 3; i++) {
            assertThat(openAfter(2)).isZero();
            store.snapshot().close();
        }
    }
}
