package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What is asked of an engine when another process turns out to be this peer. */
class AdmittedGroupsTest {
    private final ShardFile file = new ShardFile(
            new ShardDescriptor(
                    new ClusterId(UUID.randomUUID()),
                    new ShardId("s1"),
                    Generation.FIRST,
                    "none",
                    List.of(TestGroup.peer("a"))),
            ShardFile.State.CREATING,
            true,
            Optional.empty());
    private final List<String> asked = new ArrayList<>();
    private boolean refused;
    private final AdmittedGroups groups = new AdmittedGroups(this::admit, shard -> new RefusedWhileOpening());

    private final class RefusedWhileOpening implements ConsensusEngine {
        @Override
        public boolean holds(UUID group) {
            return true;
        }

        @Override
        public void open(ShardDescriptor shard, Start start) {
            asked.add("open");
            refused = true;
        }

        @Override
        public void close(UUID group) {
            asked.add("close");
        }

        @Override
        public void delete(UUID group) {
            asked.add("delete");
        }

        @Override
        public void close() {
            asked.add("stop");
        }
    }

    private void admit() throws IOException {
        if (refused) {
            throw new IOException("another process runs as this peer");
        }
    }

    @Test
    void aProcessThatIsRefusedOpensNoGroup() {
        refused = true;
        assertThatThrownBy(() -> groups.open(file)).hasMessageContaining("another process");
        assertThat(asked).isEmpty();
    }

    @Test
    void aGroupThatIsOpenedWhileTheProcessIsRefusedIsClosedAgain() {
        assertThatThrownBy(() -> groups.open(file)).hasMessageContaining("another process");
        assertThat(asked).containsExactly("open", "close");
    }
}
