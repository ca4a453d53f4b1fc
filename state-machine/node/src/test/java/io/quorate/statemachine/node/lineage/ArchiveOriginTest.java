package io.quorate.statemachine.node.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ArchiveOriginTest {
    private static final Side SIDE = new Side(new ClusterId(new UUID(0, 1)), new ShardId("s"));
    private static final Family SITE = SavedFamily.siteOf(SIDE, List.of("127.0.0.1:1"));
    private static final String STORED = """
            QUORATE-ORIGIN 1 0438dcc1
            {"cluster":"00000000-0000-0000-0000-000000000001","saved":{"key":{"shard":"s","root":"00000000-0000-0000-0000-000000000002"},\
            "family":{"sites":[{"side":{"cluster":"00000000-0000-0000-0000-000000000001","shard":"s"},"stamp":0,"addresses":["127.0.0.1:1"]}],\
            "presences":[],"links":[],"promotions":[],"copies":[]},"role":"PRIMARY"}}""";

    private static ArchiveOrigin originWith(Family family) {
        FamilyKey key = new FamilyKey(SIDE.shard(), new UUID(0, 2));
        return new ArchiveOrigin(SIDE.cluster(), new SavedFamily(key, family, ShardRole.PRIMARY));
    }

    @Test
    void versionOneKeepsItsStoredForm() throws IOException {
        assertThat(originWith(SITE).encode().utf8()).isEqualTo(STORED);
        assertThat(ArchiveOrigin.decode(Bytes.utf8(STORED))).isEqualTo(originWith(SITE));
    }

    @Test
    void damageAndNewerVersionsAreRefused() {
        for (String text :
                List.of("", STORED.replace("127.0.0.1", "127.0.0.2"), STORED.replace("ORIGIN 1", "ORIGIN 2"))) {
            assertThatThrownBy(() -> ArchiveOrigin.decode(Bytes.utf8(text))).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aFamilyThatIsTooLargeLeavesOnlyTheAddresses() throws IOException {
        List<Family.Site> others = IntStream.range(2, ArchiveOrigin.MAX_BYTES / 64)
                .mapToObj(i -> new Family.Site(
                        new Side(new ClusterId(new UUID(0, i)), SIDE.shard()), 1, List.of("127.0.0.1:2")))
                .toList();
        Family large = SITE.merge(new Family(others, List.of(), List.of(), List.of(), List.of(), List.of()));

        assertThat(ArchiveOrigin.decode(originWith(large).encode())).isEqualTo(originWith(SITE));
    }

    @Test
    void predecessorsAreAFurtherFieldOfVersionOne() throws IOException {
        SavedFamily ended =
                new SavedFamily(new FamilyKey(new ShardId("old"), new UUID(0, 2)), Family.EMPTY, ShardRole.NONE);
        ArchiveOrigin origin =
                new ArchiveOrigin(SIDE.cluster(), originWith(SITE).saved(), List.of(ended));

        assertThat(origin.encode().utf8()).startsWith("QUORATE-ORIGIN 1 ").endsWith("""
                "role":"PRIMARY"},"predecessors":[{"key":{"shard":"old","root":"00000000-0000-0000-0000-000000000002"},\
                "family":{"sites":[],"presences":[],"links":[],"promotions":[],"copies":[]},"role":"NONE"}]}""");
        assertThat(ArchiveOrigin.decode(origin.encode())).isEqualTo(origin);
    }
}
