package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each operation that gives a shard a successor must carry over all that was declared for it, or report what it could not. */
@Tag("integration")
class DeclaredProtectionTest {
    /** A new constant does not compile until each test says what its operation does with it. */
    private enum Declared {
        VOTERS,
        STANDBY,
        ARCHIVE,
        FILE,
        LOSS
    }

    private static final String LOSS = "a planted loss";

    @TempDir
    private Path directory;

    private LocalCluster home;
    private LocalCluster remote;
    private LocalCluster third;

    private LocalCluster cluster(String name, int size) throws IOException {
        return LocalCluster.daemons(Files.createDirectory(directory.resolve(name)), "drain: 1ms")
                .init(size);
    }

    @BeforeEach
    void declareEverything() throws IOException {
        home = cluster("home", 3);
        remote = cluster("remote", 1);
        third = cluster("third", 1);
        home.run("shards create s --replicas 3");
        try (ClusterAdmin admin = home.admin()) {
            NodeModules.calls(admin)
                    .onMetadata(
                            LossOps.RECORD,
                            new PossibleLoss("s-1", new ShardId("s"), Optional.empty(), Optional.empty(), LOSS, 1));
        }
        third.run("standby create s --replicas 1");
        home.run("standby attach s " + third.servers() + " --name third --wait");
        home.run("archive start s " + directory.resolve("archive"));
        Path file = Files.writeString(directory.resolve("file"), "content");
        assertThat(home.printed(0, "raid put s f " + file + " --redundancy raid1:3"))
                .contains("no standby receives the striped files");
        home.run("kv put s key value");
        third.eventually("kv get s key --consistency eventual");
    }

    @AfterEach
    void stop() throws IOException {
        for (LocalCluster cluster : List.of(home, remote, third)) {
            cluster.close();
        }
    }

    private static String awaitStatus(LocalCluster cluster, String text) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(() -> cluster.attempt("status").out(), status -> status.contains(text));
    }

    private static void assertEach(Function<Declared, String> evidence, LocalCluster cluster, String output) {
        for (Declared item : Declared.values()) {
            String text = evidence.apply(item);
            await(item.name())
                    .atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(output + cluster.attempt("status").out()).contains(text));
        }
    }

    @Test
    void aPromotionReportsWhatNoStandbyReceives() throws IOException {
        remote.run("standby create s --replicas 1");
        home.run("standby attach s " + remote.servers());
        remote.eventually("kv get s key --consistency eventual");
        await().atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Files.readString(remote.data(1).resolve("LINEAGE")).contains(LOSS));
        home.stopAll();

        String output = remote.printed(0, "standby promote s --yes");

        assertEach(
                item -> switch (item) {
                    case VOTERS -> "had 3 voters, and it has 1";
                    case STANDBY -> "standby_stopped";
                    case ARCHIVE -> "archive_stopped";
                    case FILE -> "): its former primary had striped files";
                    case LOSS -> "): its former primary had possible losses";
                },
                remote,
                output);
        assertThat(remote.attempt("status --json").out()).contains("\"--wait\"");
        remote.run("standby attach s " + third.servers());
        remote.run("archive stop s --yes");
        acknowledgeLosses(remote);
        remote.awaitHealthy();
    }

    private static void acknowledgeLosses(LocalCluster cluster) {
        Pattern.compile("may have lost data \\((s-[0-9a-f]+)\\)")
                .matcher(cluster.attempt("status").out())
                .results()
                .map(id -> id.group(1))
                .distinct()
                .forEach(id -> cluster.run("losses acknowledge --yes " + id));
    }

    @Test
    void aRestoreInASmallerClusterReportsWhatItLacksUntilTheOperatorGivesThatUp() throws IOException {
        Path backups = directory.resolve("backups");
        home.run("backup create " + backups);
        home.stopAll();
        remote.start(2);
        remote.run("nodes add " + remote.address(2));

        String output = remote.printed(0, "backup restore " + backups);

        Path copy = directory.resolve("copy");
        assertEach(
                item -> switch (item) {
                    case VOTERS -> "s gets 2 of its 3 voters";
                    case STANDBY -> "was a synchronous standby of this log";
                    case ARCHIVE -> "before its restore, and is not now";
                    case FILE -> "content";
                    case LOSS -> LOSS;
                },
                remote,
                output + remote.run("raid get s f --save " + copy) + Files.readString(copy));
        Matcher advice = Pattern.compile("quorate (standby detach s --name \\S+|archive stop s) --server")
                .matcher(awaitStatus(remote, "standby_stopped"));
        advice.results().map(step -> step.group(1)).distinct().forEach(step -> remote.run(step + " --yes"));
        acknowledgeLosses(remote);
        remote.awaitHealthy();
    }

    @Test
    void aRecoveryKeepsThePlacesOfItsLostVotersAndASplitPassesThemOn() throws IOException {
        home.run("kv put s key value --concern all");
        home.stopAll(List.of("n2", "n3"));

        home.eventually("recover --lost n2,n3 --yes");

        Path copy = directory.resolve("copy");
        assertEach(
                item -> switch (item) {
                    case VOTERS -> "s has 1 of its 3 voters";
                    case STANDBY -> "standby 'third' receives nothing";
                    case ARCHIVE -> "archive 'archive' receives nothing";
                    case FILE -> "content";
                    case LOSS -> LOSS;
                },
                home,
                home.run("raid get s f --save " + copy) + Files.readString(copy));
        awaitStatus(home, "meta has 1 of its 3 voters");

        // A split is refused while it could not carry these over.
        home.apply("routes: {r: {hash: [s]}}");
        for (String step : List.of("raid delete s f", "standby detach s --name third", "archive stop s")) {
            home.expect(ExitCode.REFUSED, "shards split s --yes");
            home.run(step + " --yes");
        }
        home.run("shards split s --yes");
        home.run("shards remove s --yes");
        assertThat(awaitStatus(home, "s-b has 1 of its 3 voters")).contains("s-a has 1 of its 3 voters", LOSS);

        home.run("backup create " + directory.resolve("backups"));
        remote.run("backup restore " + directory.resolve("backups"));
        awaitStatus(remote, LOSS);
    }
}
