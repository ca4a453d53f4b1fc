package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaFileTest {
    private static final String VERSION_1 =
            "5147524601046e320000000000000002020204046e31000000000000000100046e3200000000000000020204046e31"
                    + "000000000000000100106f6e653a37303031046e320000000000000002021074776f3a3730303215897bfa";
    private static final Peer N1 = new Peer(PeerId.parse("n1.0000000000000001"), "one:7001", Role.VOTER);
    private static final Peer N2 = new Peer(PeerId.parse("n2.0000000000000002"), "two:7002", Role.VOTER);
    private static final ReplicaRoster ROSTER =
            ReplicaRoster.founding(List.of(N1)).with(N2);
    private static final ReplicaFile FILE = ReplicaFile.of(N2.id(), ROSTER).orElseThrow();

    @TempDir
    Path directory;

    @Test
    void versionOneIsWrittenAndReadAsItWasStored() {
        assertThat(HexFormat.of().formatHex(FILE.encode().toArray())).isEqualTo(VERSION_1);
        assertThat(ReplicaFile.decode(Bytes.wrap(HexFormat.of().parseHex(VERSION_1))))
                .isEqualTo(FILE);
    }

    @Test
    void everyChangedByteAndEveryCutIsRefused() {
        for (int i = 0; i < FILE.encode().length(); i++) {
            byte[] changed = FILE.encode().toArray();
            changed[i] ^= 1;
            Bytes cut = FILE.encode().slice(0, i);
            assertThatThrownBy(() -> ReplicaFile.decode(Bytes.wrap(changed)))
                    .isInstanceOf(CorruptFormatException.class);
            assertThatThrownBy(() -> ReplicaFile.decode(cut)).isInstanceOf(CorruptFormatException.class);
        }
    }

    @Test
    void aDeletedReplicaComesBackOnlyAsANewOrigin() throws IOException {
        GroupFiles files = TestGroupFiles.in(directory, new UUID(1, 2));
        files.begin(FILE);
        files.delete();

        assertThatThrownBy(() -> files.begin(FILE)).hasMessageContaining("sequence numbers twice");
        files.begin(ReplicaFile.of(N2.id(), ROSTER.without(N2).with(N2)).orElseThrow());
        assertThat(ReplicaFile.read(files.replica()).orElseThrow().self()).isEqualTo(new Origin(N2.id(), 3));
    }
}
