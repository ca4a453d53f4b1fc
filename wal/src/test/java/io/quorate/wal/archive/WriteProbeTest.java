package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteProbeTest {
    @TempDir
    private Path directory;

    /** A server with limits that some have. */
    private record Limited(ArchiveStore store, boolean overwrites, boolean deletes) implements ArchiveStore {
        @Override
        public boolean putIfAbsent(String name, Bytes content) throws IOException {
            if (overwrites) {
                store.delete(name);
            }
            return store.putIfAbsent(name, content);
        }

        @Override
        public Bytes get(String name) throws IOException {
            return store.get(name);
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            return store.list(prefix);
        }

        @Override
        public void delete(String name) throws IOException {
            if (!deletes) {
                throw new IOException("access denied");
            }
            store.delete(name);
        }
    }

    @Test
    void aProbeLeavesNothingBehind() throws IOException {
        WriteProbe.check(new DirectoryArchiveStore(directory));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aStoreWithoutConditionalWritesIsRefused() {
        ArchiveStore store = new Limited(new DirectoryArchiveStore(directory), true, true);
        assertThatThrownBy(() -> WriteProbe.check(store)).hasMessageContaining("If-None-Match");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aStoreThatForbidsDeletingPasses() throws IOException {
        ArchiveStore store = new Limited(new DirectoryArchiveStore(directory), false, false);
        WriteProbe.check(store);
        assertThat(store.list("probe-")).hasSize(1);
    }

    @Test
    void anArchiveWithAnotherKeyIsRefused() throws IOException {
        ArchiveStore plain = new DirectoryArchiveStore(directory);
        ArchiveTest.addLog(
                Archive.open(new SealedArchiveStore(plain, new byte[16]), new ShardId("s1"), "kv"), "a", 1, 2);
        assertThatThrownBy(() -> WriteProbe.check(new SealedArchiveStore(plain, new byte[32])))
                .hasMessageContaining("does not go with this key");
    }
}
