package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.topology.Generation;
import io.quorate.wal.recovery.LogExtent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedLogsTest {
    private static final UUID GROUP = new UUID(0, 1);
    private static final Generation NEXT = Generation.FIRST.recovered();
    private static final LogExtent LOG = new LogExtent(0, 7, 1, 5);

    @Test
    void onlyTheRecordedLogIsCoveredAndOnlyUpToTheMergedIndex(@TempDir Path directory) throws IOException {
        MergedLogs logs = new MergedLogs(directory);
        logs.record(GROUP, NEXT, 7);

        assertThat(logs.covers(GROUP, NEXT, LOG)).isTrue();
        assertThat(logs.covers(GROUP, NEXT, new LogExtent(0, 8, 1, 5))).isFalse();
        assertThat(logs.covers(GROUP, NEXT.recovered(), LOG)).isFalse();
        assertThat(logs.covers(new UUID(0, 2), NEXT, LOG)).isFalse();

        Path file = directory.resolve("merged/00000000-0000-0000-0000-000000000001-1000001");
        assertThat(file).hasContent("QUORATE-MERGED 1 7\n");
        Files.write(file, new byte[] {-1, 0});
        assertThat(logs.covers(GROUP, NEXT, LOG)).as("a damaged record").isFalse();
    }

    @Test
    void aChainIsStoredWithItsChecksumAndProvesNothingByItsIndex(@TempDir Path directory) throws IOException {
        MergedLogs logs = new MergedLogs(directory);
        LogChain chain = new LogChain(-1, 7, List.of(new LogRun(1, 2, 3, 4, 5, 6)));
        logs.record(GROUP, NEXT, chain);
        assertThat(logs.chain(GROUP, NEXT)).contains(chain);
        assertThat(logs.covers(GROUP, NEXT, LOG)).isFalse();

        Path file = directory.resolve("merged/00000000-0000-0000-0000-000000000001-1000001");
        assertThat(file)
                .hasContent("QUORATE-MERGED 2 c3f91c26 010e02020400000000000000030800000000000000050000000000000006\n");
        Files.writeString(file, Files.readString(file).replace("06\n", "07\n"));
        assertThat(logs.chain(GROUP, NEXT)).as("a damaged record").isEmpty();
    }
}
