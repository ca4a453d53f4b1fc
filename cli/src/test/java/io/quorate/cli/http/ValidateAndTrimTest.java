package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.OrderedWriter;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application's check before logging, and its part in a split, on real nodes. */
@Tag("integration")
class ValidateAndTrimTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String HOUR = " 3600000";

    private static final AtomicInteger SHARDS = new AtomicInteger();

    /** The builds of the two nodes. Each test has its own, and a replica keeps the one that it was opened with. */
    private static volatile List<Leases.Build> builds = List.of(new Leases.Build(), new Leases.Build());

    private static LocalCluster nodes;
    private static QuorateClient client;

    @TempDir
    private static Path directory;

    /** The expiries that the listeners on the first node have heard of, each after its shard's name. */
    private final List<String> announced = new CopyOnWriteArrayList<>();

    private final String whole = "s" + SHARDS.incrementAndGet();
    private final String low = whole + "-a";
    private final String high = whole + "-b";

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.servers(directory, node -> {
                    int index = node.node().value().equals("n1") ? 0 : 1;
                    node.application(() -> new Leases(builds.get(index)))
                            .application(() -> new Leases.Own(builds.get(index)));
                })
                .askingFirstNode();
        nodes.startAll(2);
        nodes.run("init --voters 1");
        nodes.run("nodes add " + nodes.address(2));
        client = nodes.client();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        nodes.close();
    }

    private void create(String engine, String application, String voters) {
        builds = List.of(new Leases.Build(), new Leases.Build());
        nodes.apply("shards: {%s: {voters: [%s], consensus: %s, application: %s}}\n"
                        .formatted(whole, voters, engine, application)
                + "routes: {r%1$s: {ranges: [{shard: %1$s}]}}".formatted(whole));
    }

    private ShardClient shard(String name) {
        return client.shard(new ShardId(name));
    }

    private ManagedShard replica(String shard) {
        return nodes.replica("n1", shard).orElseThrow();
    }

    private Committed take(String shard, String lease) {
        return (Committed) shard(shard).appendAndWait(Bytes.utf8("take " + lease));
    }

    private String keys(String shard) {
        return shard(shard).queryAndWait(Bytes.EMPTY).value().utf8();
    }

    private void listen(String... shards) {
        for (String shard : shards) {
            nodes.node("n1").listen(new ShardId(shard), new ShardListener.OfEntries() {
                @Override
                public void applied(LogEntry entry, ApplyResult result) {
                    if (entry.record().timer().isPresent()) {
                        announced.add(shard + " " + entry.payload().utf8());
                    }
                }

                @Override
                public void gap(Lsn resumesAfter) {}
            });
        }
    }

    /** A listener hears entries in order, so it has heard all earlier ones when this returns. */
    private void expire(String shard, String key) {
        take(shard, key + " 0");
        await().atMost(PATIENCE).until(() -> announced.contains(shard + " expire " + key));
    }

    private void awaitKeys(String shard, String keys) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(keys(shard)).isEqualTo(keys));
        await().atMost(PATIENCE).until(() -> replica(shard).shipping().timers().pending() == keys.split(" ").length);
    }

    @ParameterizedTest
    @CsvSource({"raft,own", "paxos,rows"})
    void halvesDropWhatIsNotTheirsAndAnnounceNothingAgain(String engine, String application) {
        String copy = whole + "-copy";
        String two = whole + "-two";
        Path archives = directory.resolve(whole);
        listen(whole, low, high, copy);
        create(engine, application, "n1, n2");
        nodes.run("archive start " + whole + " " + archives.resolve("archive"));
        List.of("a", "g", "n", "z").forEach(key -> take(whole, key + HOUR));
        IntStream.range(0, 44).forEach(i -> take(whole, "e" + i + " 0"));
        expire(whole, "last");

        assertThat(nodes.printed(0, "shards split " + whole + " --at m --yes --archive " + archives.resolve("halves")))
                .doesNotContain("shards trim");
        await("the split has ended the archive")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> CommandRun.of(
                                "archive", "list", archives.resolve("archive").toString())
                        .out()
                        .contains("ended in order"));
        nodes.run("restore " + copy + " --archive " + archives.resolve("archive") + " --nodes n1");
        expire(low, "b");
        expire(high, "y");
        expire(copy, "c");

        assertThat(announced).hasSize(45 + 3);
        awaitKeys(low, "a g");
        awaitKeys(high, "n z");
        nodes.run("shards split " + low + " --at f --into " + whole + "-one," + two + " --yes --archive "
                + archives.resolve("quarters"));
        awaitKeys(two, "g");
        nodes.run("verify " + two);
    }

    @Test
    void aSplitIsRefusedUntilEveryBuildTrimsAndEndsWithEachKeyInOneHalf() {
        create("paxos", "own", "n1, n2");
        List.of("a", "g", "n", "z").forEach(key -> take(whole, key + HOUR));
        String split = "shards split " + whole + " --at m --yes";

        builds.forEach(build -> build.trimsSince = OptionalInt.empty());
        assertThat(nodes.printed(3, split)).contains("both halves would keep all its data", "trimsSinceVersion");
        builds.get(0).trimsSince = OptionalInt.of(1);
        assertThat(nodes.printed(3, split)).contains("[n2]");
        assertThat(nodes.printed(3, "shards trim " + whole + " --yes")).contains("[n2]");
        builds.forEach(build -> build.trimsSince = OptionalInt.of(2));
        assertThat(nodes.printed(3, split)).contains("shards upgrade");
        assertThat(nodes.replica("n1", low)).isEmpty();
        builds.forEach(build -> build.trimsSince = OptionalInt.of(1));

        nodes.run(split);
        assertThat(keys(low)).isEqualTo("a g");
        assertThat(keys(high)).isEqualTo("n z");
        nodes.run("verify " + low);

        nodes.run("shards trim " + high + " --accept-all --yes");
        take(high, "b" + HOUR);
        nodes.apply("routes: {q: {hash: [" + high + "]}}");
        assertThat(nodes.printed(3, "shards split " + high + " --at t --yes")).contains("hash");
        nodes.run("shards trim " + high + " --yes");
        assertThat(keys(high)).isEqualTo("b n z");
    }

    private static void assertInvalid(AppendOutcome outcome, String message) {
        assertThat(outcome).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(RejectReason.INVALID);
            assertThat(rejected.message()).contains(message).hasSizeLessThan(2000);
        });
    }

    /** Appends 200 commands without waiting, of which every tenth is bad. */
    private static List<AppendOutcome> pipeline(
            String prefix, Function<Bytes, CompletableFuture<AppendOutcome>> append) {
        List<CompletableFuture<AppendOutcome>> sent = IntStream.range(0, 200)
                .mapToObj(i -> append.apply(Bytes.utf8(i % 10 == 9 ? "bad" : "take " + prefix + i + HOUR)))
                .toList();
        return sent.stream().map(CompletableFuture::join).toList();
    }

    @ParameterizedTest
    @CsvSource({"raft,rows", "paxos,own"})
    void aBadCommandIsRejectedWithoutAnLsn(String engine, String application) {
        create(engine, application, "n1");
        Lsn before = take(whole, "a 0").lsn();
        await().atMost(PATIENCE).until(() -> keys(whole).isEmpty()); // The check would reject the timer's command.

        assertInvalid(shard(whole).appendAndWait(Bytes.utf8("bad")), "no such command: bad");
        assertInvalid(
                shard(whole).appendAndWait(Bytes.utf8("x".repeat(100_000)), WriteConcern.ONE, PATIENCE), "xxx...");
        assertInvalid(shard(whole).appendAndWait(Bytes.utf8("crash")), "StackOverflowError");
        take(whole, "b" + HOUR);
        assertThat(replica(whole)
                        .tail(before, SliceLimits.DEFAULT, PATIENCE)
                        .join()
                        .entries())
                .filteredOn(entry -> entry.kind() == EntryKind.USER)
                .extracting(entry -> entry.payload().utf8())
                .containsExactly("take a 0", "expire a", "take b" + HOUR);
        ApiCaller.of(nodes, "n2")
                .with("Content-Type", "application/octet-stream")
                .send("POST", "shards/" + whole + "/entries", "bad".getBytes(StandardCharsets.UTF_8))
                .expect(400, "no such command: bad");
        assertThat(nodes.printed(3, "app append " + whole + " bad"))
                .contains("no such command: bad", "INVALID", "not applied");

        List<AppendOutcome> mixed = pipeline("m", shard(whole)::append);
        IntStream.range(0, 20).forEach(i -> assertInvalid(mixed.get(10 * i + 9), "bad"));
        assertThat(mixed.stream().filter(Committed.class::isInstance).map(it -> ((Committed) it).lsn()))
                .hasSize(180)
                .isSorted();

        OrderedWriter writer = client.orderedWriter(new ShardId(whole));
        List<AppendOutcome> ordered = pipeline("o", writer::append);
        assertInvalid(ordered.get(9), "bad");
        assertThat(ordered.subList(9, 200)).allMatch(Rejected.class::isInstance);
        assertThat(keys(whole).split(" "))
                .filteredOn(key -> key.startsWith("o"))
                .hasSize(9);
        checkRepeats();
    }

    private void checkRepeats() {
        Bytes command = Bytes.utf8("take once" + HOUR);
        ShardClient keyed = shard(whole).idempotent(new IdempotencyKey("once"));
        assertInvalid(keyed.appendAndWait(Bytes.utf8("bad")), "bad");
        AppendOutcome first = keyed.appendAndWait(command);
        Committed opened = (Committed)
                direct(LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(600_000)));
        WriterId session = new WriterId(opened.lsn().value());
        LogRecord sent = LogRecord.of(EntryKind.USER, session, 1, 0, command);
        AppendOutcome answer = direct(sent);

        builds.get(0).rejectsAll = true;

        assertThat(keyed.appendAndWait(command)).isInstanceOf(Committed.class).isEqualTo(first);
        assertThat(direct(sent)).isInstanceOf(Committed.class).isEqualTo(answer);
        assertInvalid(direct(LogRecord.of(EntryKind.USER, session, 2, 0, command)), "no such command");
    }

    private AppendOutcome direct(LogRecord record) {
        return replica(whole).append(record, WriteConcern.MAJORITY, PATIENCE).join();
    }
}
