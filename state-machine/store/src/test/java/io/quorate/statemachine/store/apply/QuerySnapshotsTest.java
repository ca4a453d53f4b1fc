package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.rocksdb.CachedStores;
import io.quorate.statemachine.rocksdb.ManagedStore;
import io.quorate.statemachine.rocksdb.RowCaching;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuerySnapshotsTest {
    private final CachedStores stores = new CachedStores(4 << 20, RowCaching.ON);
    private final QuerySnapshots snapshots = new QuerySnapshots();
    private ManagedStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = stores.openWithDirtyRows(directory.resolve("live"));
    }

    @AfterEach
    void close() {
        snapshots.drop();
        store.close();
        stores.close();
    }

    private boolean queryAndPurge() {
        snapshots.lease(store).close();
        snapshots.dropOutdated(store);
        store.purge(1L << 30);
        return true;
    }

    @Test
    void aQueryThatHasEndedHoldsUpNoPurgeAndLaterQueriesShareAgain() {
        snapshots.lease(store).close();

        assertThat(snapshots.withoutSharing(this::queryAndPurge)).isTrue();

        snapshots.lease(store).close();
        assertThat(snapshots.isEmpty()).isFalse();
    }

    @Test
    void aSharedSnapshotWouldHoldItUpAlthoughItIsNotOutdated() {
        assertThatThrownBy(this::queryAndPurge).hasMessageContaining("still reads an earlier state");
    }
}
