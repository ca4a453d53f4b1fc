package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards of one cluster do not fence each other, so the status must report what that leaves open. */
@Tag("integration")
class SuccessionWithinClusterTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster(String name, String settings) throws IOException {
        return LocalCluster.daemons(Files.createDirectory(directory.resolve(name)), "drain: 1ms\n" + settings)
                .init(1);
    }

    private static String awaitStatus(LocalCluster cluster, String text) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(() -> cluster.attempt("status").out(), status -> status.contains(text));
    }

    private static void attach(LocalCluster primary, LocalCluster standby, String name) {
        standby.run("standby create " + name + " --replicas 1");
        primary.run("standby attach s " + standby.servers() + " --as " + name + " --name to-" + name);
        standby.eventually("kv get " + name + " key --consistency eventual");
    }

    private static void createPrimary(LocalCluster cluster) {
        cluster.run("shards create s --replicas 1");
        cluster.run("kv put s key value");
    }

    @Test
    void aSuccessorInThePrimarysClusterReportsTheRemoteStandbyAndYieldsToItsPromotion() throws IOException {
        try (LocalCluster home = cluster("home", "");
                LocalCluster remote = cluster("remote", "")) {
            createPrimary(home);
            attach(home, remote, "s");
            attach(home, home, "t");

            home.run("standby promote t --yes");
            awaitStatus(home, "standby detach t --name former-");
            home.run("shards remove s --yes");
            assertThat(awaitStatus(home, "standby detach t --name former-")).contains(remote.servers());

            remote.run("standby promote s --yes");
            awaitStatus(home, "standby rejoin t");
            assertThat(home.attempt("kv put t key other").err()).contains("is a standby");

            home.run("standby promote t --yes");
            awaitStatus(remote, "standby rejoin s");
            remote.run("shards remove s --yes");
            home.awaitHealthy();
        }
    }

    @Test
    void oneOfTwoStandbysPromotesItselfAndWhatItLacksOutlastsASplitAndARestore() throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster home = cluster("home", "");
                LocalCluster remote = cluster("remote", "promoteStandbysAfter: 15s");
                LocalCluster third = cluster("third", "")) {
            createPrimary(home);
            home.run("archive start s " + directory.resolve("archive"));
            attach(home, third, "x");
            attach(home, remote, "s");
            attach(home, remote, "t");
            home.stopAll();

            awaitStatus(remote, "shard s has taken the place of its primary");
            assertThat(remote.attempt("kv put t key other").err()).contains("is a standby");

            remote.run("shards remove t --yes");
            remote.apply("routes: {r: {hash: [s]}}");
            remote.run("shards split s --yes");
            remote.run("shards remove s --yes");
            awaitStatus(remote, "standby detach s-b --name former-");
            remote.run("backup create " + backups);
            remote.stopAll();

            third.run("backup restore " + backups);
            awaitStatus(third, "before its restore, and is not now");

            remote.start(1);
            String advice = Pattern.compile("standby detach s-a --name former-\\w+")
                    .matcher(awaitStatus(remote, "standby detach s-a --name former-"))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group();
            remote.run(advice + " --yes");
            assertThat(remote.attempt("status").out()).doesNotContain("former-");
        }
    }

    @Test
    void restoredHalvesAreRivalsOfTheirOriginalsAndTheirSuccessorsFenceThem() throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster home = cluster("home", "");
                LocalCluster remote = cluster("remote", "");
                LocalCluster third = cluster("third", "")) {
            createPrimary(home);
            attach(home, remote, "s");
            home.run("standby detach s --name to-s --yes");
            remote.run("shards remove s --yes");
            home.apply("routes: {r: {hash: [s]}}");
            home.run("shards split s --yes");
            home.run("backup create " + backups);
            home.stopAll();
            third.run("backup restore " + backups);
            home.start(1);
            awaitStatus(home, "two_sides");
            awaitStatus(third, "two_sides");

            home.stopAll();
            remote.run("standby create s-a --replicas 1");
            third.run("standby attach s-a " + remote.servers());
            third.run("standby switchover s-a " + remote.servers() + " --yes");
            remote.run("standby detach s-a --yes");
            third.stopAll();
            home.start(1);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> home.attempt("kv put s-a key other").err(), error -> error.contains("is a standby"));

            third.start(1);
            awaitStatus(home, "standby demote s-b");
            third.run("standby demote s-b --yes");
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> home.attempt("status").out(), status -> !status.contains("two_sides"));
        }
    }
}
