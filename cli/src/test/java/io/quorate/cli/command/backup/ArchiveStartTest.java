package io.quorate.cli.command.backup;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code archive start} has the nodes try the place first. Node n2 lacks the archive's key. */
@Tag("integration")
class ArchiveStartTest {
    @TempDir
    private Path directory;

    @Test
    void aPlaceIsRefusedIfTheLeaderCannotWriteThereAndAFollowerThatCannotIsNamed() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "00112233445566778899aabbccddeeff\n");
        Path belowAFile = key.resolve("archive");
        Path there = directory.resolve("archive");
        try (LocalCluster nodes = LocalCluster.daemons(directory, "archiveKey: " + key)) {
            nodes.start(1);
            nodes.start(2, "");
            String at = " --server " + nodes.servers(2);
            run("init" + at);
            run("shards create orders --nodes n1" + at);

            CommandRun refused = CommandRun.of(("archive start orders " + belowAFile + at).split(" "));
            assertThat(refused.status()).as("%s", refused).isEqualTo(ExitCode.REFUSED.status());
            assertThat(refused.err()).contains("cannot write an archive to " + belowAFile, "file already exists");
            assertThat(run("slots list orders --json" + at).out()).doesNotContain("archive");

            run("archive start orders " + belowAFile + " --no-check --keep 1d" + at);
            run("archive stop orders --yes" + at);

            assertThat(run("archive start orders " + there + " --flush 1s" + at).err())
                    .isEmpty();
            assertThat(run("archive list " + there + " --key " + key).out()).contains("can restore entries");
            run("archive stop orders --yes" + at);
            run("peers add orders " + nodes.address(2) + at);
            assertThat(run("archive start orders " + there + at).err()).contains("node n2 cannot write", "encrypted");

            run("archive stop orders --yes" + at);
            nodes.start(2, "archivePlaces: []");
            run("shards create pair --nodes n1,n2" + at);
            nodes.eventually("leader transfer pair n1");
            assertThat(nodes.expect(ExitCode.REFUSED, "archive start pair " + directory.resolve("pair"))
                            .err())
                    .contains("no other voter", "archivePlaces");
        }
    }

    @Test
    void aNewArchiveIsBoundedUnlessForeverIsChosenAndARepeatKeepsThatChoice() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory).init(1)) {
            nodes.run("shards create orders");
            String bounded = "archive start orders " + directory.resolve("bounded");
            String endless = "archive start orders " + directory.resolve("endless");

            nodes.expect(ExitCode.USAGE, bounded + " --keep 500ms");
            assertThat(nodes.run(bounded)).endsWith("with --keep 30d");
            assertThat(nodes.run("slots list orders --json")).contains("keep=2592000");
            nodes.run("archive stop orders --yes");

            assertThat(nodes.run(endless + " --keep forever")).endsWith("with --keep forever");
            assertThat(nodes.run(endless)).endsWith("with --keep forever");
            assertThat(nodes.run("slots list orders --json")).contains("keep=0");
        }
    }

    @Test
    void aNewArchiveIsRefusedUnlessTheVotersShareItsDirectory() throws IOException {
        Path volume = Files.createDirectory(directory.resolve("volume"));
        Path empty = Files.createDirectory(directory.resolve("mount-point"));
        List<AtomicReference<Path>> mounts = new ArrayList<>();
        try (LocalCluster nodes = LocalCluster.servers(directory, node -> {
            AtomicReference<Path> mount = new AtomicReference<>(volume);
            mounts.add(mount);
            node.shipping(new ShippingConfig(
                    Optional.empty(), place -> new DirectoryArchiveStore(mount.get()), Optional.empty()));
        })) {
            nodes.start(1);
            nodes.start(2);
            nodes.run("init --voters 1");
            nodes.run("shards create orders --nodes n1,n2");
            String start = "archive start orders " + volume;

            for (AtomicReference<Path> mount : mounts) {
                mount.set(empty);
                assertThat(nodes.expect(ExitCode.REFUSED, start).err()).contains("does not see", "mounted");
                assertThat(volume).isEmptyDirectory();
                assertThat(empty).isEmptyDirectory();
                mount.set(volume);
            }

            assertThat(nodes.expect(ExitCode.OK, start).err()).isEmpty();
            assertThat(new DirectoryArchiveStore(volume).list("probe-")).isEmpty();

            try (ClusterAdmin admin = nodes.admin()) {
                // The volume goes away between the check and the first write.
                String target =
                        admin.typed().slots(new ShardId("orders")).get(0).target();
                assertThat(target).endsWith("marked=1");
                nodes.run("archive stop orders --yes");
                nodes.run("shards create late --nodes n1,n2");
                ShardId late = new ShardId("late");
                Path second = Files.createDirectory(directory.resolve("second"));
                mounts.forEach(mount -> mount.set(second));
                admin.checkArchive(late, volume.toString());
                mounts.forEach(mount -> mount.set(empty));
                admin.typed()
                        .changeSlot(
                                late,
                                new SlotCommand(SlotCommand.Operation.CREATE, "archive", Lsn.ZERO, 0, target, false));

                assertThat(admin.awaitArchive(late)).get().asString().contains("marker", "mounted");
                assertThat(empty).isEmptyDirectory();
                mounts.forEach(mount -> mount.set(second));
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() ->
                                Archive.find(new DirectoryArchiveStore(second)).isPresent());
            }
        }
    }
}
