package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryFileTest {
    private static final String VERSION_1 = "QUORATE-RECOVERY 1 848294bd\nn2.0000000000000002,n3.0000000000000003\n{}";
    private static final PeerId N2 = PeerId.parse("n2.0000000000000002");
    private static final PeerId N3 = PeerId.parse("n3.0000000000000003");

    @TempDir
    private Path directory;

    @Test
    void aSealedStateGivesWayOnlyToALaterOne() {
        ReplicaRecovery.Sealed sealed = ReplicaRecovery.Sealed.of("5/0/2/9");
        assertThat(sealed.fingerprint()).isEqualTo("5/0/2/9");
        assertThat(ReplicaRecovery.Sealed.of("6/0/2/10").supersedes(sealed)).isTrue();
        assertThat(ReplicaRecovery.Sealed.of("4/0/3/8").supersedes(sealed)).isTrue();
        assertThat(ReplicaRecovery.Sealed.of("4/0/2/8").supersedes(sealed)).isFalse();
        assertThat(sealed.supersedes(sealed)).isFalse();
    }

    @Test
    void lostPeersAccumulateInThePinnedFormat() throws IOException {
        Path path = directory.resolve("RECOVERY");
        new RecoveryFile(path).write(Set.of(N3), "");
        new RecoveryFile(path).write(Set.of(N2), "{}");
        assertThat(Files.readString(path)).isEqualTo(VERSION_1);
        assertThat(new RecoveryFile(path).lost()).containsOnly(N2, N3);
        assertThat(new RecoveryFile(path).plan()).isEqualTo("{}");
    }

    @Test
    void aDamagedOrNewerFileIsRefusedByName() throws IOException {
        for (String text : List.of("", VERSION_1.replace("n3", "n4"), VERSION_1.replace("Y 1", "Y 2"))) {
            Path path = Files.writeString(directory.resolve("RECOVERY"), text);
            assertThatThrownBy(() -> new RecoveryFile(path)).hasMessageContaining(path + " is damaged");
        }
    }
}
