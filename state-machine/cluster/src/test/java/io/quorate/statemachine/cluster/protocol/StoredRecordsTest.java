package io.quorate.statemachine.cluster.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A build with Jackson 2 wrote each line of {@code metadata-records.txt} field by field, as release 0.9 does. Change none. */
class StoredRecordsTest {
    private static final Map<String, Class<?>> TYPES = Map.of(
            "node", NodeRecord.class,
            "shard", ShardRecord.class,
            "skip", SkipRecord.class,
            "roster", MemberOps.Roster.class);

    static List<String> lines() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/metadata-records.txt"));
    }

    @ParameterizedTest
    @MethodSource("lines")
    void aRecordIsStoredWithTheSameBytes(String line) {
        String[] parts = line.split(" ", 2);
        Object record = MetadataShard.decode(Bytes.utf8(parts[1]), TYPES.get(parts[0]));

        assertThat(Document.absent("key").to(record).update().map(Bytes::utf8)).contains(parts[1]);
    }
}
