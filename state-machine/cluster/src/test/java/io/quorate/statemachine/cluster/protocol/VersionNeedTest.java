package io.quorate.statemachine.cluster.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.VersionNeed.Holder;
import io.quorate.topology.ShardId;
import org.junit.jupiter.api.Test;

class VersionNeedTest {
    private static final ShardId SHARD = new ShardId("s");

    @Test
    void itsJsonNamesTheHolderAndBothVersions() {
        String json = AdminJson.write(new VersionNeed(SHARD, Holder.ARCHIVE, "nightly", 1, 3, true))
                .toString();

        assertThat(json)
                .isEqualTo(
                        "{\"shard\":\"s\",\"holder\":\"ARCHIVE\",\"name\":\"nightly\",\"oldestVersion\":1,\"currentVersion\":3,\"known\":true}");
    }

    @Test
    void onlyAMemberThatReportsItsNeedIsToldToRepeatTheUpgrade() {
        assertThat(new VersionNeed(SHARD, Holder.MEMBER, "n1", 1, 2, true).describe())
                .contains("n1 needs apply version 1", "'quorate shards upgrade s'");
        assertThat(new VersionNeed(SHARD, Holder.MEMBER, "n1", 1, 2, false).describe())
                .contains("n1 may need apply version 1")
                .doesNotContain("quorate");
    }
}
