package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.plugin.SampleJars;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes n1 to n3 load an application from a jar. Node n4 and the commands do not have it. */
@Tag("integration")
class OwnApplicationTest {
    private static final String WITHOUT_JAR = "drain: 1s\n";

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        new SampleJars(directory).providing(directory.resolve("notes.jar"), "Notes");
        cluster = LocalCluster.withShards(directory, WITHOUT_JAR + "applications: [notes.jar]\n");
        cluster.start(4, WITHOUT_JAR);
        cluster.run("nodes add " + cluster.address(4));
        cluster.run("shards create memo --application notes --nodes n1,n2,n3");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static void assertFails(ExitCode code, String message, String command) throws IOException {
        cluster.assertFails(code, message, command.split(" "));
    }

    @Test
    void bytesReachTheApplicationUnchanged() throws IOException {
        assertThat(cluster.run("app append memo hello")).isEqualTo("hello");
        assertThat(cluster.run("app query memo last --read-from secondary")).isEqualTo("hello");
        assertThat(cluster.run("app append memo 00ff --encoding hex")).isEqualTo("00ff");
        assertThat(cluster.run("app query memo last --json")).contains("valueBase64", "AP8=");

        Path file = Files.write(directory.resolve("command"), new byte[] {-1, '\r', '\n'});
        assertThat(cluster.run("app append memo --encoding hex --input " + file))
                .isEqualTo("ff0d0a");
    }

    @ParameterizedTest
    @CsvSource({"notes, app append %s note", "log, log append %s --input %s"})
    void anAppendNamesTheSynchronousStandbyThatLacksIt(String application, String template) throws IOException {
        String primary = application + "-primary";
        String standby = application + "-standby";
        String append = template.formatted(primary, Files.writeString(directory.resolve("lines"), "one\ntwo\n"));
        cluster.run("shards create %s --application %s --nodes n1".formatted(primary, application));
        cluster.run("standby create %s --application %s --nodes n2".formatted(standby, application));
        cluster.run("standby attach %s %s --as %s --wait".formatted(primary, cluster.address(2), standby));
        assertThat(cluster.run(append + " --json")).contains("\"missing\":[]");

        cluster.run("slots pause " + primary + " standby");
        invalidateStandbySlot(new ShardId(primary));

        assertThat(cluster.printed(ExitCode.PARTLY.status(), append)).contains("but not yet on [standby standby]");
        assertThat(cluster.printed(ExitCode.PARTLY.status(), append + " --json"))
                .contains("\"missing\":[\"standby standby\"]");
        cluster.run("shards remove " + standby + " --yes");
        cluster.run("shards remove " + primary + " --yes");
    }

    @Test
    void aMirrorNamesTheSynchronousStandbyThatLacksItsWrites() {
        String mirror = "mirror source " + cluster.address(1) + " --into target --once";
        cluster.run("shards create source --nodes n1");
        cluster.run("shards create target --nodes n1");
        cluster.run("standby create spare --nodes n2");
        cluster.run("standby attach target " + cluster.address(2) + " --as spare --wait");
        assertThat(cluster.run(mirror + " --json")).contains("\"missing\":[]");

        cluster.run("slots pause target standby");
        invalidateStandbySlot(new ShardId("target"));
        cluster.run("kv put source key value");

        assertThat(cluster.printed(ExitCode.PARTLY.status(), mirror))
                .contains("mirror: the target's writes are committed, but not yet on [standby standby]");
        cluster.expect(ExitCode.PARTLY, mirror);

        cluster.run("standby promote spare --yes");
        cluster.run(mirror.replace("--into target", "--into spare"));
        assertThat(cluster.run("kv get spare key")).contains("value");
        for (String shard : List.of("spare", "target", "source")) {
            cluster.run("shards remove " + shard + " --yes");
        }
    }

    /** Writes do not wait for the standby of such a slot, so no deadline has to pass. */
    private static void invalidateStandbySlot(ShardId shard) {
        try (ClusterAdmin admin = cluster.admin()) {
            Lsn confirmed = new Lsn(admin.typed().slots(shard).get(0).confirmed());
            admin.typed().changeSlot(shard, new SlotCommand(SlotCommand.Operation.INVALIDATE, "standby", confirmed, 0));
        }
    }

    @Test
    void refusalsAndMistakesAreExplained() throws IOException {
        cluster.assertFails(ExitCode.REFUSED, "the note is empty", "app", "append", "memo", "");
        assertFails(ExitCode.REFUSED, "ask for the last note", "app query memo first");
        assertFails(ExitCode.USAGE, "either VALUE or --input", "app append memo");
        assertFails(ExitCode.USAGE, "VALUE is not hex", "app append memo xyz --encoding hex");
        assertFails(ExitCode.USAGE, "use 'quorate kv'", "app append meta x");
        assertFails(ExitCode.USAGE, "use 'quorate app'", "kv get memo last");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aShardIsNotCreatedOnANodeThatLacksItsApplication(String engine) throws IOException {
        String create = "shards create partial --application notes --nodes n1,n2,n4 --consensus " + engine;

        assertFails(ExitCode.REFUSED, "node n4 cannot run shard partial", create);
        assertFails(ExitCode.REFUSED, "no application 'notes'", create);
        assertThat(cluster.run("shards list")).doesNotContain("partial");
    }

    @Test
    void aNodeThatLacksTheApplicationDoesNotBecomeAMember() throws IOException {
        // The command registers the node first, so it cannot promise that nothing has changed.
        assertFails(ExitCode.FAILED, "no application 'notes'", "peers add memo " + cluster.address(4));
        assertThat(cluster.run("peers list memo") + cluster.run("shards list")).doesNotContain("n4");
    }

    @Test
    void aNodeDoesNotStartWithoutTheJarAndKeepsItsData() throws IOException {
        cluster.run("shards create single --application notes --nodes n3");
        cluster.run("app append single kept");
        cluster.stop(3);
        try {
            assertThatThrownBy(() -> cluster.start(3, WITHOUT_JAR))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("shard ")
                    .hasMessageContainingAll("no application 'notes'", "'applications'");
        } finally {
            cluster.start(3);
        }
        assertThat(cluster.run("app query single last")).isEqualTo("kept");
    }

    @Test
    void commandsVerifyAndRestoreAnArchiveWithoutTheJar() throws IOException {
        Path archive = directory.resolve("archive");
        cluster.run("archive start memo " + archive + " --flush 1s");
        long lsn = cluster.json(ExitCode.OK, "app", "append", "memo", "archived")
                .path("lsn")
                .asLong();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.json(ExitCode.OK, "slots", "list", "memo")
                                .at("/slots/0/confirmed")
                                .asLong()
                        >= lsn);
        cluster.run("archive stop memo --yes");

        CommandRun.run("archive verify " + archive);
        cluster.run("restore again --nodes n1 --archive " + archive);

        assertThat(cluster.run("app query again last")).isEqualTo("archived");
    }

    @Test
    void theNodeCommandChecksTheJarsBeforeItTouchesTheDataDirectory() throws IOException {
        String settings = "node: n9\nlisten: " + cluster.address(4) + "\ndataDirectory: n9\napplications: ";
        Path good = Files.writeString(directory.resolve("good.yaml"), settings + "[notes.jar]");
        Path bad = Files.writeString(directory.resolve("bad.yaml"), settings + "[gone.jar]");

        assertThat(CommandRun.run("node --check --json --config " + good).out()).contains("\"notes\"");
        for (String command : new String[] {"node --check", "node"}) {
            CommandRun refused = CommandRun.of((command + " --config " + bad).split(" "));
            assertThat(refused.status()).isEqualTo(ExitCode.USAGE.status());
            assertThat(refused.err()).contains("bad.yaml:4", "gone.jar does not exist");
        }
        assertThat(directory.resolve("n9")).doesNotExist();
    }
}
