package io.quorate.wal.stripe.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrphanedChunksTest {
    private static final UUID GROUP = new UUID(1, 1);
    private static final UUID SUCCESSOR = new UUID(2, 2);

    private static ChunkFile file(long version, long epoch) {
        return new ChunkFile(GROUP, new Lsn(version), 0, new Lsn(epoch), 4096);
    }

    private static void begin(NodeChunks chunks, ChunkFile file) throws IOException {
        chunks.handle(ChunkRequest.of(ChunkRequest.Operation.BEGIN, file, 0));
    }

    private static List<ChunkFile> held(NodeChunks chunks) throws IOException {
        return HeldChunks.decode(
                        GROUP, chunks.handle(ChunkRequest.of(ChunkRequest.Operation.LIST, ChunkFile.before(GROUP), 0)))
                .stream()
                .map(HeldChunks::file)
                .toList();
    }

    @Test
    void aLaterStateGetsItsFilesBackAndSetsNewerOnesAside(@TempDir Path root) throws IOException {
        NodeChunks chunks = new NodeChunks(root, 0);
        begin(chunks, file(6, 6));
        chunks.setAsideAfter(GROUP, new Lsn(5), SUCCESSOR);
        begin(chunks, file(8, 8));

        assertThat(chunks.setAsideAfter(GROUP, new Lsn(7), SUCCESSOR)).isEqualTo(1);
        assertThat(held(chunks)).containsExactly(file(6, 6));
    }

    @Test
    void aRepetitionSetsAsideWhatWasWrittenInBetween(@TempDir Path root) throws IOException {
        NodeChunks chunks = new NodeChunks(root, 0);
        for (ChunkFile file : List.of(file(5, 5), file(5, 7), file(6, 6))) {
            begin(chunks, file);
        }

        assertThat(chunks.setAsideAfter(GROUP, new Lsn(5), SUCCESSOR)).isEqualTo(2);
        assertThat(held(chunks)).containsExactly(file(5, 5));

        begin(chunks, file(6, 6));
        begin(chunks, file(8, 8));
        assertThat(chunks.setAsideAfter(GROUP, new Lsn(5), SUCCESSOR)).isEqualTo(3);
        assertThat(held(chunks)).containsExactly(file(5, 5));
    }
}
