package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What docs/topology.md tells to type is typed here, while a program writes by the route. */
@Tag("integration")
class TopologyGuideTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    private static List<String> blocks(String language) throws IOException {
        List<String> blocks = new ArrayList<>();
        Matcher block = Pattern.compile("```" + language + "\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "docs", "topology.md")));
        while (block.find()) {
            blocks.add(block.group(1));
        }
        return blocks;
    }

    private CommandRun run(String line) {
        String here = line.replace("./quorate ", "")
                .replace("$NODES", nodes.servers(3))
                .replaceAll("(\\S+\\.yaml)", directory + "/$1");
        String where = here.contains("validate") ? "" : " --timeout 60s --server " + nodes.servers(3);
        return CommandRun.of((here + where).split(" +"));
    }

    private String done(String line) {
        CommandRun run = run(line);
        assertThat(run.status()).as("%s: %s", line, run).isZero();
        return run.out();
    }

    private void awaitBoth(String list, String behind) {
        Pattern line = Pattern.compile(", " + behind + " (entry|entries) behind");
        await("both copies are " + behind + " behind")
                .atMost(PATIENCE)
                .until(() -> line.matcher(done(list)).results().count() == 2);
    }

    /** Puts a0, z1, a2, ... with values of their own, 64 at a time, until it is told to end; answers with how many. */
    private static int write(Router users, AtomicBoolean end, AtomicInteger written) {
        List<CompletableFuture<?>> window = new ArrayList<>();
        for (int i = 0; !end.get() || !window.isEmpty(); i++) {
            if (!end.get()) {
                window.add(KvClient.of(users.at(key(i))).putAsync(key(i), Bytes.utf8("v" + i)));
                written.set(i + 1);
            }
            if (window.size() == 64 || end.get()) {
                window.remove(0).join();
            }
        }
        return written.get();
    }

    private static Bytes key(int number) {
        return Bytes.utf8((number % 2 == 0 ? "a" : "z") + number);
    }

    @BeforeEach
    void foundACluster() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.startAll(3);
        done("init");
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShardIsSplitUnderLoadAndNothingIsLost(boolean byHand) throws IOException {
        Files.writeString(directory.resolve("cluster.yaml"), blocks("yaml").get(0));
        Files.writeString(
                directory.resolve("split.yaml"),
                "routes: {users: {ranges: [{to: m, shard: users-2}, {from: m, shard: users-3}]}}");
        List<String> first = blocks("sh").get(0).lines().toList();
        assertThat(done(first.get(0))).contains("datacentre east must not be lost: 2 of 3 voters are in it");
        assertThat(done(first.get(1)))
                .contains("node n1 is in zone east/rack-a", "create shard users-1", "route users goes to [users-1]");
        done(first.get(2));
        done(first.get(3));
        assertThat(done(first.get(1))).contains("the cluster is as the file says");
        assertThat(done("kv get users alice")).isEqualTo("1\n");

        AtomicBoolean end = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        try (QuorateClient client = QuorateClient.create(
                ClientConfig.of(nodes.servers(3).split(",")).withTimeout(PATIENCE))) {
            Router users = Router.open(client, "users");
            CompletableFuture<Integer> writing = CompletableFuture.supplyAsync(() -> write(users, end, written));
            if (byHand) {
                splitByHand();
            } else {
                blocks("sh").get(1).lines().forEach(this::done);
            }
            int before = written.get();
            await("writing goes on").atMost(PATIENCE).until(() -> written.get() > before + 100);

            end.set(true);
            int all = writing.join();
            assertThat(users.shardOf(Bytes.utf8("a"))).contains(new ShardId("users-2"));
            assertThat(users.shardOf(Bytes.utf8("z"))).contains(new ShardId("users-3"));
            List<CompletableFuture<Optional<KvEntry>>> found = IntStream.range(0, all)
                    .mapToObj(i -> KvClient.of(users.at(key(i))).getAsync(key(i)))
                    .toList();
            for (int i = 0; i < all; i++) {
                assertThat(found.get(i).join().map(entry -> entry.value().utf8()))
                        .as("%s of %d", key(i), all)
                        .contains("v" + i);
            }
            assertNobodyWritesToTheOldShardAgain(client, users);
        }
        assertThat(done("kv get users alice")).isEqualTo("1\n");
    }

    @Test
    void noKeysGoToACopyThatLacksAWriteAndNoDeadMemberHoldsAChangeUp() throws IOException {
        apply("{shards: {a: {voters: [n1]}, wide: {voters: [n1, n2]}}, routes: {r: {hash: [a]}}}");
        done("kv put r alice 1");
        done("standby create b");
        done("standby attach a $NODES --as b --name to-b");
        await("b has all").atMost(PATIENCE).until(() -> done("standby list a").contains(", 0 entries behind"));
        done("standby detach a --name to-b --yes");
        nodes.stop(1); // or it may send on for a moment
        nodes.start(1);
        done("kv put r alice 2");
        done("standby promote b --yes");
        done("standby demote a --yes");
        Files.writeString(directory.resolve("early.yaml"), "routes: {r: {hash: [b]}}");
        CommandRun early = run("topology apply early.yaml --yes");
        assertThat(early.status()).as("%s", early).isEqualTo(ExitCode.FAILED.status());
        assertThat(early.err()).contains("shard b was promoted before it had the last");
        done("standby promote a --yes");
        assertThat(done("kv get r alice")).isEqualTo("2\n");

        apply("shards: {wide: {voters: [n1, n2, n3]}}");
        nodes.stop(3);
        apply("shards: {wide: {voters: [n1]}}");
        assertThat(done("topology show")).containsPattern("wide:(\\n    .*)*\\n    voters: \\[n1]");
    }

    private void apply(String topology) throws IOException {
        Files.writeString(directory.resolve("wanted.yaml"), topology);
        done("topology apply wanted.yaml --yes");
    }

    private void splitByHand() throws IOException {
        refused("neither the cluster nor the file has", "topology apply split.yaml --yes");
        for (String half : List.of("users-2", "users-3")) {
            done("standby create " + half);
            done("standby attach users-1 $NODES --as " + half + " --name " + half);
        }
        refused("it still takes writes", "topology apply split.yaml --yes");
        awaitBoth("standby list users-1", "\\d{1,3}");
        done("standby demote users-1 --yes");
        awaitBoth("standby list users-1", "0");
        refused("did not begin as a copy of it, or was not promoted", "topology apply split.yaml --yes");
        done("standby promote users-2 --yes");
        done("standby promote users-3 --yes");
        assertNothingIsForGoodWhileAnotherRouteWouldBeStranded();
        done("topology apply split.yaml --yes");
        done("topology apply ended.yaml --yes");
        apply("routes: {z: none}");
    }

    private void assertNothingIsForGoodWhileAnotherRouteWouldBeStranded() throws IOException {
        apply("{shards: {stranger: {voters: 1}}, routes: {z: {hash: [users-1]}}}");
        Files.writeString(directory.resolve("both.yaml"), "routes: {users: {hash: [users-2]}, z: {hash: [stranger]}}");
        assertThat(run("topology apply both.yaml --yes").err()).contains("did not begin as a copy of it");
        assertThat(done("topology show")).doesNotContain("hash: [users-2]");
        apply("routes: {z: none}");
        Files.writeString(directory.resolve("ended.yaml"), "routes: {z: {hash: [users-2]}}");
        refused("route users sends keys to it as well", "topology apply ended.yaml --yes");
    }

    private void refused(String why, String line) {
        CommandRun run = run(line);
        assertThat(run.status()).as("%s: %s", line, run).isEqualTo(ExitCode.REFUSED.status());
        assertThat(run.err()).contains(why);
    }

    private void assertNobodyWritesToTheOldShardAgain(QuorateClient client, Router users) throws IOException {
        KvClient old = KvClient.of(client.shard(new ShardId("users-1")))
                .withConsistency(new ReadConsistency.BoundedStaleness(Duration.ofHours(1)));
        assertThatThrownBy(() -> old.get(Bytes.utf8("alice"))).hasMessageContaining("its keys went to others");
        assertThat(run("shards remove users-2").err()).contains("these routes still send keys to it: users;");
        refused("must take no more writes", "standby promote users-1 --yes");
        Files.writeString(directory.resolve("old.yaml"), "routes: {late: {hash: [users-1]}}");
        refused("whose keys went to others", "topology apply old.yaml --yes");
        done("shards remove users-1 --yes");
        refused("choose another name", "shards create users-1");
        refused("a shard needs a name of its own", "shards create users");
        Files.writeString(directory.resolve("part.yaml"), "routes: {users: {ranges: [{to: b, shard: users-2}]}}");
        refused("some keys would have no shard any more", "topology apply part.yaml --yes");
        Files.writeString(
                directory.resolve("keep.yaml"),
                "routes: {users: {ranges: [{to: b, shard: users-2}, {from: b, shard: users-3}]}}");
        refused("would lose some of its keys and keep others", "topology apply keep.yaml --yes");
        Files.writeString(directory.resolve("gone.yaml"), "routes: {users: none}");
        done("topology apply gone.yaml --yes");
        Files.writeString(directory.resolve("other.yaml"), "routes: {users: {ranges: [{shard: other}]}}");
        done("shards create other");
        refused("it still takes writes", "topology apply other.yaml --yes");
        done("topology apply split.yaml --yes");
        Files.writeString(directory.resolve("some.yaml"), "routes: {few: {ranges: [{from: x, shard: users-3}]}}");
        done("topology apply some.yaml --yes");
        Router few = Router.open(client, "few");
        Rejected nowhere = (Rejected) few.at(Bytes.utf8("a")).appendAndWait(Bytes.utf8("1"));
        assertThat(nowhere.message()).contains("route 'few' sends key", "to no shard");
        assertThatThrownBy(() -> Router.open(client, "fewer")).hasMessageContaining("no route 'fewer'");
        // where the answer is there already, what is attached runs on this thread
        Throwable onItsThread = await().atMost(PATIENCE)
                .until(
                        () -> users.at(Bytes.utf8("a"))
                                .append(Bytes.utf8("no command"))
                                .handle((outcome, failure) -> catchThrowable(
                                        () -> users.at(Bytes.utf8("a")).appendAndWait(Bytes.EMPTY)))
                                .join(),
                        Objects::nonNull);
        assertThat(onItsThread).isInstanceOf(IllegalStateException.class);
        client.close();
        assertThat(users.at(Bytes.utf8("a")).append(Bytes.utf8("1")).join())
                .isInstanceOfSatisfying(
                        Rejected.class, late -> assertThat(late.message()).contains("closed"));
    }
}
