package io.quorate.statemachine.shard.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideDirectoryTest {
    private static final String ID = "orders-n2-5f3a9c01";
    private static final String VERSION_1 = """
            QUORATE-SET-ASIDE 1
            {"replica":{"id":"orders-n2-5f3a9c01","node":"n2","shard":{"name":"orders","generation":3,"engine":"paxos",\
            "application":"kv"},"lastLsn":17,"reason":"lost","unread":""},"contacts":["127.0.0.1:7001"]}
            """;

    @TempDir
    private Path data;

    private SetAsideDirectory with(String manifest) throws IOException {
        Files.writeString(
                Files.createDirectories(data.resolve("set-aside/" + ID)).resolve("REPLICA"), manifest);
        return new SetAsideDirectory(data);
    }

    @Test
    void aManifestOfVersionOneIsRead() throws IOException {
        SetAsideReplica expected =
                new SetAsideReplica(ID, "n2", new SetAsideReplica.Source("orders", 3, "paxos", "kv"), 17, "lost", "");

        assertThat(with(VERSION_1).manifests())
                .containsExactly(new SetAsideDirectory.Manifest(expected, List.of("127.0.0.1:7001")));
    }

    @Test
    void aReplicaWithADamagedManifestIsStillListed() throws IOException {
        assertThat(with(VERSION_1.substring(0, 40)).list()).singleElement().satisfies(replica -> {
            assertThat(replica.id()).isEqualTo(ID);
            assertThat(replica.unread()).isNotEmpty();
        });
    }

    @Test
    void whatACopyHoldsIsReadOnlyFromAnIntactFile() throws IOException {
        SetAsideDirectory directory = with(VERSION_1);
        assertThat(directory.heldBy(ID)).isEmpty();

        HeldWrites held = new HeldWrites(
                List.of(new LogChain(1, 4, List.of(new LogRun(1, 2, 3, 4, 5, 6)))),
                List.of(new HeldWrites.Place(1, 5)),
                Optional.of(new HeldWrites.Place(1, 3)),
                Optional.of(new HeldWrites.Place(-1, 9)));
        SetAsideDirectory.writeHeld(data.resolve("set-aside/" + ID), held);
        Path file = data.resolve("set-aside/" + ID + "/held");
        byte[] bytes = Files.readAllBytes(file);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "5f1cc7a3010202080202040000000000000003080000000000000005000000000000000602020a020206020112");
        assertThat(directory.heldBy(ID)).contains(held);

        bytes[bytes.length - 1] ^= 2;
        Files.write(file, bytes);
        assertThat(directory.heldBy(ID)).isEmpty();
    }

    @Test
    void anUnfinishedCopyIsNotListed() throws IOException {
        SetAsideDirectory directory = new SetAsideDirectory(data);
        Files.writeString(directory.stage().resolve("REPLICA"), VERSION_1);

        assertThat(directory.list()).isEmpty();
    }

    @Test
    void anIdCannotNameAnotherDirectory() throws IOException {
        SetAsideDirectory directory = with(VERSION_1);

        for (String id : List.of("", "..", "../set-aside/" + ID)) {
            assertThatThrownBy(() -> directory.discard(id)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(directory.ids()).containsExactly(ID);
    }
}
