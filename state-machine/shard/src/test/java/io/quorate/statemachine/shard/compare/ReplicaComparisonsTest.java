package io.quorate.statemachine.shard.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Pins the name of a comparison's bookmark. {@code BookmarkTest} pins its content. */
class ReplicaComparisonsTest {
    @Test
    void theBookmarkStaysWhereRelease06LeavesIt() {
        assertThat(ReplicaComparisons.bookmarkFile(Path.of("shards"), new UUID(1, 2)))
                .isEqualTo(Path.of("shards", "00000000-0000-0001-0000-000000000002.compared"));
    }
}
