package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveReading.Stage;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose {@code archivePlaces} list one directory uses no archive elsewhere. */
@Tag("integration")
class ArchivePlacesTest {
    private static final ShardId SHARD = new ShardId("s");

    private final String address = LocalCluster.freeAddresses(1).get(0);

    @TempDir
    private Path directory;

    private Path allowed;
    private Path other;
    private LocalCluster nodes;
    private ClusterAdmin admin;

    @BeforeEach
    void createAShard() throws IOException {
        allowed = Files.createDirectory(directory.resolve("allowed"));
        other = Files.createDirectory(directory.resolve("other"));
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
        admin = ClusterAdmin.of(address);
        restartAllowing(allowed);
        nodes.run("init --voters 1");
        nodes.run("shards create s --replicas 1");
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private void restartAllowing(Path place) throws IOException {
        nodes.close();
        nodes.startAt("n1", address, "archivePlaces: [" + place + "]\n");
    }

    private Archive writeAndAwaitArchived(String key, Path place) {
        nodes.run("kv put s " + key + " archived");
        return awaitArchived(place);
    }

    private Archive awaitArchived(Path place) {
        long last = admin.typed().leader(SHARD).appliedLsn();
        nodes.run("kv put s tick archived");
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> Archive.find(new DirectoryArchiveStore(place))
                                .filter(found -> found.manifest().end().value() > last),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void awaitRefusalInStatus(Path place) {
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            CommandRun status = nodes.attempt("status");
            assertThat(status.out()).contains("'archivePlaces' do not allow " + place);
            assertThat(status.status()).isNotZero();
        });
    }

    @Test
    void anArchiveElsewhereIsRefusedAlsoThroughALinkOrWithoutTheCommandsCheck() throws IOException {
        Path link = Files.createSymbolicLink(allowed.resolve("link"), other);
        for (Path place : List.of(other, link, directory.resolve("allowed-too"))) {
            CommandRun run = nodes.attempt("archive start s " + place);

            assertThat(run.status()).as("%s", run).isEqualTo(ExitCode.REFUSED.status());
            assertThat(run.err()).contains("'archivePlaces' do not allow " + place, "only " + allowed);
        }
        SlotCommand unchecked = new SlotCommand(
                SlotCommand.Operation.CREATE, "archive", Lsn.ZERO, 0, "archive:" + allowed + "/../other", false);
        assertThatThrownBy(() -> admin.typed().changeSlot(SHARD, unchecked))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("REFUSED"))
                .hasMessageContaining("archivePlaces");

        assertThat(admin.typed().slots(SHARD)).isEmpty();
        assertThat(other).isEmptyDirectory();
        assertThat(directory.resolve("allowed-too")).doesNotExist();
    }

    @Test
    void aRunningArchiveThatIsNoLongerAllowedShowsInTheStatusAndContinuesOnceItIs() throws IOException {
        nodes.run("archive start s " + allowed + " --flush 1s");
        writeAndAwaitArchived("first", allowed);

        restartAllowing(other); // The orderly stop completes the archive while its place is still allowed.
        Lsn end = Archive.find(new DirectoryArchiveStore(allowed))
                .orElseThrow()
                .manifest()
                .end();
        nodes.run("kv put s second archived");
        awaitRefusalInStatus(allowed);
        assertThat(Archive.find(new DirectoryArchiveStore(allowed))
                        .orElseThrow()
                        .manifest()
                        .end())
                .isEqualTo(end);

        restartAllowing(allowed);
        awaitArchived(allowed);
        nodes.eventually("status");
    }

    @Test
    void withoutTheKeyNoArchiveStartsAndOneThatRunsContinues() throws IOException {
        nodes.run("archive start s " + allowed + " --flush 1s");
        nodes.run("shards create new --replicas 1");
        nodes.close();
        Path file = directory.resolve("n1.yaml");
        Files.writeString(file, Files.readString(file).replaceAll("archivePlaces:.*", ""));
        nodes = LocalCluster.ofFiles(directory).askingFirstNode();
        nodes.startAt("n1", address);

        for (String option : List.of("", " --no-check")) {
            assertThat(nodes.expect(ExitCode.REFUSED, "archive start new " + other + option)
                            .err())
                    .contains("'archivePlaces' do not allow " + other);
        }
        assertThat(other).isEmptyDirectory();
        writeAndAwaitArchived("later", allowed);
        nodes.eventually("status");
    }

    @Test
    void aListedDirectoryIsNotCreatedBelowAnEmptyMountPoint() throws IOException {
        Files.delete(allowed);
        String start = "archive start s " + allowed.resolve("s");

        assertThat(nodes.expect(ExitCode.REFUSED, start).err()).contains("does not exist");
        assertThat(allowed).doesNotExist();

        Files.createDirectory(allowed);
        nodes.run(start);
        nodes.run(start);
    }

    @Test
    void aRunningArchiveStopsWhenALinkLeadsItElsewhere() throws IOException {
        Path place = Files.createDirectory(allowed.resolve("s"));
        nodes.run("archive start s " + place + " --flush 1s");
        writeAndAwaitArchived("first", place);

        Files.createSymbolicLink(place, Files.move(place, other.resolve("s")));
        nodes.run("kv put s second archived");

        awaitRefusalInStatus(place);
    }

    @Test
    void aNodeDoesNotReadAnArchiveElsewhereAndIsSentItInstead() throws IOException {
        nodes.run("archive start s " + allowed + " --flush 1s");
        writeAndAwaitArchived("first", allowed);
        nodes.run("archive stop s --yes");
        assertThat(endOfReading("read")).isEqualTo(Stage.DONE);

        restartAllowing(other);

        assertThat(endOfReading("unread")).isEqualTo(Stage.GIVEN_UP);
        nodes.run("restore copy --replicas 1 --archive " + allowed);
        assertThat(nodes.run("kv get copy first")).isEqualTo("archived");
    }

    /** Tells the node to read the archive for a new shard. */
    private Stage endOfReading(String shard) throws IOException {
        Archive archive = Archive.find(new DirectoryArchiveStore(allowed)).orElseThrow();
        ShardRecord reserved = new ShardRestore(admin, archive, allowed.toString(), Until.END, (lsn, bytes) -> {})
                .reserve(new ShardId(shard), List.of(), 1);
        ShardOps.Preload request = new ShardOps.Preload(
                reserved.descriptor(),
                Optional.of(reserved.descriptor().peers().get(0).id()),
                "attempt",
                archive.manifest().identity(),
                archive.manifest().end(),
                Long.MAX_VALUE,
                Optional.of(allowed.toString()));
        ClusterCalls calls = NodeModules.calls(admin);
        calls.call(address, ShardOps.PRELOAD, request);
        return await().atMost(LocalCluster.TIMEOUT)
                .until(() -> calls.call(address, ShardOps.POLL_PRELOAD, request).stage(), it -> it != Stage.READING);
    }
}
