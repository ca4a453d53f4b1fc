package io.quorate.statemachine.store.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test answers for the operating system, because that refuses root nothing. */
class PermissionCheckTest implements PermissionCheck.Rights {
    private static final String FILES = """
            NODE LOCK IDLE FACTS FACTS.tmp notes.txt lost+found/1 former-1/FACTS shards/a.shard shards/g.applied
            raft/lost+found/1 raft/.snapshot/1 raft/g/in_use.lock raft/g/current/log_0-9 raft/g/current/log_inprogress_10
            raft/g/current/quorate-floor raft/g/current/raft-meta raft/g/sm/checkpoint.1_9/1.sst
            engines/paxos/log/01.wal engines/paxos/log/02.wal engines/gossip/g/replica engines/gossip/g/log/01.wal
            checkpoints/g/checkpoint.1_9/1.sst checkpoints/g/checkpoint.1_9/own/1.tmp committed/g/1/01.wal
            live/g/APPLIED live/g/QUORATE-LIVE live/g/LOCK live/g/own/1 chunks/g/1 set-aside/1/raft/log_inprogress_1
            """;

    private final Map<Path, String> restricted = new HashMap<>();
    private final Set<Path> foreign = new HashSet<>();
    private Path temp;
    private Path root;

    @BeforeEach
    void createFiles(@TempDir Path directory) throws IOException {
        temp = directory.toRealPath();
        root = temp.resolve("data");
        for (String name : FILES.strip().split("\\s+")) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.createFile(root.resolve(name));
        }
    }

    @Override
    public String user() {
        return "1000";
    }

    @Override
    public boolean allow(Path file, AccessMode... modes) {
        Map<AccessMode, String> letters = Map.of(AccessMode.READ, "r", AccessMode.WRITE, "w", AccessMode.EXECUTE, "x");
        return List.of(modes).stream().map(letters::get).allMatch(restricted.getOrDefault(file, "rwx")::contains);
    }

    @Override
    public boolean allowLinkTo(Path readOnlyFile) {
        return !foreign.contains(readOnlyFile);
    }

    private void check() throws IOException {
        PermissionCheck check = new PermissionCheck(root, this);
        check.checkRoot();
        check.checkContent();
    }

    private void assertDenied(String action, Path file, String advice) {
        assertThatThrownBy(this::check)
                .isInstanceOfSatisfying(DataDirectoryException.class, e -> {
                    assertThat(e.problem()).isEqualTo(DataDirectoryException.Problem.UNUSABLE);
                    assertThat(DiskErrors.isDamage(e)).isFalse();
                })
                .hasMessageContaining("user 1000 has no permission to " + action + " " + file + ", whose owner is ")
                .hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "'', rx, read and write",
        "NODE, -, read",
        "LOCK, r, write to",
        "IDLE, r, write to",
        "FACTS.tmp, r, write to",
        "shards/a.shard, -, read",
        "shards/g.applied, r, write to",
        "raft/g, rw, read and write",
        "raft/g/in_use.lock, r, write to",
        "raft/g/current/log_inprogress_10, r, write to",
        "raft/g/current/quorate-floor, r, write to",
        "raft/g/sm/checkpoint.1_9, rx, read and write",
        "engines/paxos/log/01.wal, -, read",
        "engines/paxos/log/02.wal, r, write to",
        "engines/gossip/g/log, -, read and write",
        "engines/gossip/g/log/01.wal, r, write to",
        "committed/g/1/01.wal, r, write to",
        "checkpoints/g/checkpoint.1_9/1.sst, -, read",
        "live/g/APPLIED, r, write to",
        "live/g/QUORATE-LIVE, r, write to",
        "live/g/own, rx, read and write",
        "chunks/g/1, -, read",
        "set-aside, rx, read and write",
        "set-aside/1, -, read"
    })
    void aMissingPermissionIsNamedWithItsRepair(String name, String mode, String action) {
        restricted.put(root.resolve(name), mode);

        assertDenied(action, root.resolve(name), "chown -R 1000 " + root + " && chmod -R u+rwX " + root);
    }

    @ParameterizedTest
    @CsvSource({
        "NODE, r",
        "FACTS, r",
        "notes.txt, -",
        "lost+found, -",
        "former-1, -",
        "raft/lost+found, -",
        "raft/.snapshot, -",
        "shards/a.shard, r",
        "raft/g/current/log_0-9, r",
        "raft/g/current/raft-meta, r",
        "raft/g/sm/checkpoint.1_9/1.sst, r",
        "checkpoints/g/checkpoint.1_9/own/1.tmp, r",
        "engines/paxos/log/01.wal, r",
        "engines/gossip/g/replica, r",
        "live/g/LOCK, -",
        "chunks/g/1, r",
        "set-aside/1, rx",
        "set-aside/1/raft/log_inprogress_1, r"
    })
    void aPermissionThatTheNodeDoesNotNeedMayBeMissing(String name, String mode) {
        restricted.put(root.resolve(name), mode);

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void anotherUsersTableInACheckpointMustBeWritableToBeLinked() throws IOException {
        Path table = root.resolve("raft/g/sm/checkpoint.1_9/1.sst");
        foreign.add(table);
        check();

        restricted.put(table, "r");
        assertDenied("make a hard link to", table, "chown -R");
    }

    @Test
    void theRepairOfADirectoryOnAnotherDiskNamesItsTarget() throws IOException {
        Path moved = Files.move(root.resolve("raft"), temp.resolve("fast disk"));
        Files.createSymbolicLink(root.resolve("raft"), moved);
        restricted.put(moved.resolve("g"), "rx");

        assertDenied("read and write", moved.resolve("g"), "chown -R 1000 \"" + moved + "\"");
    }

    @Test
    void aLinkOfAnApplicationIsNotFollowed() throws IOException {
        Path other = Files.createDirectory(temp.resolve("other"));
        Files.createSymbolicLink(root.resolve("live/g/link"), other);
        restricted.put(other, "-");

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    @Test
    void aDirectoryAboveIsNotToBeGivenAway() {
        root = temp.resolve("new/data");
        restricted.put(temp, "rx");

        assertDenied("write to", temp, "Create " + root + " for that user");
        assertThatThrownBy(this::check).hasMessageNotContaining("chown");
    }
}
