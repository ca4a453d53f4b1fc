package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.OwnedKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of a split's halves, and the versions, tokens and epochs of a shard that is restored, promoted and recovered. */
@Tag("integration")
class KeysAndHistoryTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ShardId SHARD = new ShardId("s");
    private static final String KEY = "shards/s/keys/k";

    private LocalCluster nodes;
    private final List<FencingToken> tokens = new CopyOnWriteArrayList<>();
    private ApiCaller api;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.servers(directory, node -> {}).askingFirstNode();
        nodes.startAll(2);
        nodes.run("init --voters 1");
        nodes.run("nodes add " + nodes.address(2));
        api = ApiCaller.of(nodes, "n1");
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private String apply(int status, String topology) throws IOException {
        return nodes.printed(
                status, "topology apply " + Files.writeString(directory.resolve("topology.yaml"), topology) + " --yes");
    }

    private ManagedShard replica(String shard) {
        return nodes.replica("n1", shard).orElseThrow();
    }

    private String write(String path) {
        return api.put(path, "value").expect(200).at("/token");
    }

    @Test
    void aHalfRefusesAndDropsTheKeysOfTheOther() throws IOException {
        apply(0, "{shards: {s: {voters: [n1, n2]}}, routes: {r: {ranges: [{shard: s}]}}}");
        String token = write("shards/s/keys/a");
        Bytes foreign = Bytes.utf8("z1");
        try (QuorateClient client = QuorateClient.create(ClientConfig.of(nodes.address(1)))) {
            KvCommand.TransactionBuilder many = KvCommand.transaction();
            IntStream.range(0, 3000).forEach(i -> many.put(Bytes.utf8("z" + i), foreign));
            KvClient.of(client.shard(SHARD)).transact(many.build());
            nodes.run("shards split s --at m --yes");

            KvClient low = KvClient.of(client.shard(new ShardId("s-a"))).withConcern(WriteConcern.ONE);
            assertThatThrownBy(() -> low.put(foreign, foreign))
                    .isInstanceOfSatisfying(
                            KvWriteException.class,
                            e -> assertThat(((Rejected) e.outcome()).owner()).contains(new ShardId("s-b")));
            assertThatThrownBy(() -> low.get(foreign))
                    .isInstanceOfSatisfying(
                            ReadUnavailableException.class,
                            e -> assertThat(e.owner()).contains(new ShardId("s-b")));
        }
        for (ApiCaller.Exchange refused : List.of(
                api.put("shards/s-a/keys/z1", "new"),
                api.get("shards/s-a/keys/z1?consistency=eventual"),
                api.post("shards/s-a/transactions", "{'writes':[{'key':'b','value':'1'},{'key':'z1','delete':true}]}"),
                api.get("shards/s-a/changes?prefix=z&limit=0"))) {
            assertThat(refused.expect(409, "WRONG_SHARD").at("/owner")).isEqualTo("s-b");
        }
        for (String line : List.of("kv put s-b a 1", "kv get s-b a", "kv watch s-b --prefix a")) {
            assertThat(nodes.printed(3, line)).contains("shard s-a", "WRONG_SHARD");
        }
        assertThat(api.get("shards/s-a/keys?after=" + token).json().path("entries"))
                .hasSize(1);
        await().atMost(PATIENCE)
                .until(() -> replica("s-a").shipping().ownedKeys().stage() == OwnedKeys.Stage.DROPPED);
        nodes.run("verify s-a");
        assertThat(nodes.printed(0, "kv get r z2999")).contains("z1");

        String everyKey = "routes: {q: {hash: [s-a]}}";
        assertThat(apply(3, everyKey)).contains("--accept-all");
        nodes.run("shards trim s-a --accept-all --yes");
        api.get("shards/s-a/keys/z1").expect(404);
        write("shards/s-a/keys/z1");
        assertThat(nodes.printed(0, "shards trim s-a --yes")).contains("holds no keys of [s-b]");
        api.get("shards/s-a/keys/z1").expect(409, "s-b");
        nodes.run("shards remove s-b --yes");
        assertThat(nodes.printed(3, "shards trim s-a --yes")).contains("last copy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void nothingFromALostHistoryMatchesAndTheEpochRises(String engine) throws IOException {
        nodes.node("n1").listen(SHARD, new ShardListener() {
            @Override
            public void leadershipGained(FencingToken token) {
                tokens.add(token);
            }
        });
        nodes.run("shards create s --nodes n1 --consensus " + engine);
        String survivor = write("shards/s/keys/kept");
        nodes.run("backup create " + directory.resolve("backups"));
        List<String> lost = new ArrayList<>();
        for (int timeline = 0; timeline < 2; timeline++) {
            lost.addAll(List.of(write(KEY), write(KEY), write(KEY)));
            nodes.run("shards remove s --yes");
            nodes.run("backup restore " + directory.resolve("backups") + " --only s");
            checkHistory("shards/s/", survivor, lost);
        }
        await().atMost(PATIENCE)
                .until(() -> tokens.stream().map(FencingToken::group).distinct().count() == 3);
        assertThat(tokens).extracting(FencingToken::epoch).isSorted().doesNotHaveDuplicates();
        checkEpochOfEntries();
        checkWatchers();

        nodes.run("standby create copy --nodes n1,n2 --consensus " + engine);
        nodes.run("standby attach s " + nodes.address(1) + "," + nodes.address(2) + " --as copy");
        String shipped = write(KEY);
        await().atMost(PATIENCE)
                .until(() -> api.get("shards/copy/keys/k?after=" + shipped).status() == 200);
        nodes.run("standby detach s --yes");
        lost.add(write(KEY));
        nodes.run("standby promote copy --yes");
        checkHistory("shards/copy/", survivor, lost);

        long last = Long.parseLong(write("shards/copy/keys/k"));
        nodes.stop(2);
        nodes.run("recover --lost n2 --yes");
        lost.add(Long.toString(last + 3));
        checkHistory("shards/copy/", survivor, lost);
    }

    private void checkHistory(String shard, String survivor, List<String> lost) {
        await().atMost(PATIENCE).until(() -> api.put(shard + "keys/k", "first").status() == 200);
        for (int i = 0; i < 6; i++) {
            ApiCaller.Exchange written = api.put(shard + "keys/k", "later").expect(200);
            assertThat(lost).doesNotContain(written.at("/version"));
            assertThat(api.get(shard + "keys/k?after=" + written.at("/token"))
                            .expect(200)
                            .header("ETag"))
                    .isEqualTo(written.header("ETag"));
        }
        for (String version : lost) {
            api.with("If-Match", '"' + version + '"')
                    .put(shard + "keys/k", "stale")
                    .expect(412);
            api.get(shard + "keys/k?after=" + version).expect(410, "OTHER_HISTORY");
        }
        api.get(shard + "keys/k?after=" + (1L << 53)).expect(410, "OTHER_HISTORY");
        assertThat(api.get(shard + "keys/kept?after=" + survivor).expect(200).header("ETag"))
                .isEqualTo('"' + survivor + '"');
    }

    private void checkEpochOfEntries() {
        FencingToken token = tokens.get(tokens.size() - 1);
        try (QuorateClient client = QuorateClient.create(ClientConfig.of(nodes.address(1)))) {
            Lsn lsn = KvClient.of(client.shard(SHARD).fenced(token))
                    .delete(Bytes.utf8("k"))
                    .lsn()
                    .orElseThrow();
            assertThat(replica("s")
                            .tail(lsn, SliceLimits.DEFAULT, Duration.ZERO)
                            .join()
                            .entries())
                    .extracting(LogEntry::epoch)
                    .containsExactly(token.epoch());
        }
    }

    private void checkWatchers() {
        nodes.run("slots create s feed");
        String version = write(KEY);
        String id;
        try (EventReader events = new EventReader(api, "shards/s/changes?slot=feed")) {
            EventReader.Event event = events.nextNamed("message");
            assertThat(event.data().path("version").asString()).isEqualTo(version);
            id = event.id();
        }
        api.json("PATCH", "shards/s/slots/feed", "{'confirmedLsn':" + version + "}")
                .expect(200);
        String next = write(KEY);
        assertThat(nodes.printed(0, "kv watch s --slot feed --limit 1 --json")).contains("\"version\":" + next);
        api.get("shards/s/changes?limit=1&after=" + id).expect(200, "\"version\":" + next);
        String ofTheSameGroup = (replica("s").status().applied().value() - 1) + id.substring(id.indexOf('.'));
        api.get("shards/s/changes?limit=0&after=" + ofTheSameGroup).expect(410, "SHARD_REPLACED");
    }

    @Test
    void aRestoredGossipShardNeverReachesTheTokenOfALostWrite() {
        nodes.run("shards create s --nodes n1,n2 --consensus gossip");
        String survivor = write(KEY + "?concern=all");
        nodes.run("backup create " + directory.resolve("backups"));
        String lost = write(KEY + "?concern=all");
        nodes.run("shards remove s --yes");
        nodes.run("backup restore " + directory.resolve("backups") + " --only s");
        for (int node = 0; node < 2; node++) {
            try (QuorateClient client = QuorateClient.create(ClientConfig.of(nodes.address(node + 1)))) {
                KvClient kv = KvClient.of(client.shard(SHARD)).withConcern(WriteConcern.ALL);
                IntStream.range(0, 3).forEach(i -> kv.put(Bytes.utf8("k"), Bytes.utf8("later")));
            }
        }
        assertThat(nodes.printed(0, "kv get s k --token " + survivor)).contains("later");
        assertThat(nodes.printed(5, "kv get s k --timeout 3s --token " + lost)).contains("session token needs");
    }
}
