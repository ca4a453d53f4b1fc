package io.quorate.cli.command.data;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ops.UnreadSlots;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.subscribe.KvFilter;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.statemachine.subscribe.KvSource;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.slot.SlotCommand;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers of a slot get what happened, and nothing after a pause. The tests share one node; each has its own slot and keys. */
@Tag("integration")
class MirrorOutcomesTest {
    private static final ShardId SOURCE = new ShardId("source");

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static String at;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.start(1);
        at = " --server " + nodes.address(1);
        run("init" + at);
        run("shards create source --replicas 1" + at);
        run("shards create target --replicas 1" + at);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static void mirror(String name, String operation) {
        CommandRun run = run("mirror source " + nodes.address(1) + " --into target --once --name " + name + " --prefix "
                + name + "/ --operation " + operation + at);
        assertThat(run.err()).doesNotContain("no record");
    }

    private static Optional<String> target(String key) {
        CommandRun get = CommandRun.of(("kv get target " + key + at).split(" "));
        assertThat(get.status()).isIn(ExitCode.OK.status(), ExitCode.NOT_FOUND.status());
        return get.status() == 0 ? Optional.of(get.out().strip()) : Optional.empty();
    }

    private static ManagedShard source() {
        return nodes.replicas("source").get(0);
    }

    private static Lsn append(Bytes payload) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, payload);
        return ((Committed) source().append(record, WriteConcern.MAJORITY, TwoClusters.PATIENCE)
                        .join())
                .lsn();
    }

    /** A null value stands for an absent key. */
    private static Lsn cas(String key, String expected, String update) {
        return append(KvCommand.compareAndSet(
                        Bytes.utf8(key),
                        Optional.ofNullable(expected).map(Bytes::utf8),
                        Optional.ofNullable(update).map(Bytes::utf8))
                .encode());
    }

    @Test
    void aRemovalWhoseConditionFailedRemovesNothingEvenAfterARestart() throws IOException {
        mirror("all", "all");
        run("kv put target all/own kept" + at);
        cas("all/own", "x", null);
        cas("all/gone", null, "1");
        cas("all/gone", "1", null);
        cas("all/set", null, "1");
        cas("all/set", "x", "2");
        source().checkpoint(TwoClusters.PATIENCE).join();
        nodes.stopAll();
        nodes.start(1);

        mirror("all", "all");

        assertThat(target("all/own")).contains("kept");
        assertThat(target("all/gone")).isEmpty();
        assertThat(target("all/set")).contains("1");
    }

    @Test
    void aFirstRunCopiesTheOlderKeysUnlessItWouldOverwriteOne() {
        // These fill several pages, and a page fills several transactions.
        for (int first = 100; first < 700; first += 100) {
            KvCommand.TransactionBuilder many = KvCommand.transaction();
            for (int i = first; i < first + 100; i++) {
                many.put(Bytes.utf8("old/" + i), Bytes.utf8("x".repeat(1000)));
            }
            append(many.build().encode());
        }
        cas("old/same", null, "1");
        cas("old/theirs", null, "1");
        run("kv put target old/same 1" + at);
        run("kv put target old/theirs 2" + at);

        String command = "mirror source " + nodes.address(1) + " --into target --once --name old --prefix old/";
        assertThat(nodes.expect(ExitCode.REFUSED, command).err()).contains("[old/theirs]", "other values");
        assertThat(target("old/theirs")).contains("2");
        assertThat(target("old/100")).isEmpty();

        run("kv delete target old/theirs" + at);
        nodes.run(command);
        assertThat(target("old/theirs")).contains("1");
        try (QuorateClient client = QuorateClient.of(nodes.address(1))) {
            assertThat(KvClient.of(client.shard(new ShardId("target"))).scan(KvQuery.prefix(Bytes.utf8("old/")), 1000))
                    .hasSize(602);
        }
    }

    @Test
    void aWiderFilterCopiesWhatWasLeftOutAndNothingElse() {
        String command = "mirror source " + nodes.address(1) + " --into target --once --name wide --prefix wide/";
        cas("wide/a/k", null, "1");
        cas("wide/b/k", null, "1");
        nodes.run(command + "a/");
        assertThat(target("wide/b/k")).isEmpty();
        run("kv put target wide/a/k own" + at);

        nodes.run(command);

        assertThat(target("wide/b/k")).contains("1");
        assertThat(target("wide/a/k")).contains("own");
    }

    @Test
    void theFirstRunOfTheWayBackCopiesNothingThatAMirrorBrought() {
        cas("back/removed", null, "1");
        cas("back/changed", null, "1");
        mirror("back", "all");
        cas("back/removed", "1", null);
        cas("back/changed", "1", "2");
        run("kv put target back/own 1" + at);

        nodes.run("mirror target " + nodes.address(1) + " --into source --once --name return --prefix back/");

        nodes.expect(ExitCode.NOT_FOUND, "kv get source back/removed");
        assertThat(nodes.run("kv get source back/changed")).isEqualTo("2");
        assertThat(nodes.run("kv get source back/own")).isEqualTo("1");
    }

    @Test
    void aMirrorOfPutsKeepsAConditionalPutWhoseKeyWasRemovedSince() {
        mirror("puts", "put");
        cas("puts/k", null, "1");
        cas("puts/k", "x", "2");
        cas("puts/k", "1", null);
        Bytes unseen = Bytes.utf8("puts/unseen");
        append(KvCommand.transaction()
                .put(unseen, unseen)
                .delete(unseen)
                .build()
                .encode());

        mirror("puts", "put");

        assertThat(target("puts/k")).contains("1");
        assertThat(target("puts/unseen")).isEmpty();
    }

    @Test
    void aMirrorOfRemovalsKeepsAConditionalRemovalWhoseKeyWasPutSince() {
        mirror("removals", "delete");
        run("kv put target removals/k old" + at);
        run("kv put target removals/replaced kept" + at);
        cas("removals/k", null, "1");
        cas("removals/k", "1", null);
        cas("removals/k", null, "2");
        Bytes replaced = Bytes.utf8("removals/replaced");
        append(KvCommand.transaction()
                .delete(replaced)
                .put(replaced, replaced)
                .build()
                .encode());

        mirror("removals", "delete");

        assertThat(target("removals/k")).isEmpty();
        assertThat(target("removals/replaced")).contains("kept");
    }

    @Test
    void aMirrorWarnsOfAnEntryWhoseOutcomeIsNotRecorded() throws IOException {
        Lsn released = cas("unknown/k", "x", null);
        List<String> warnings = new ArrayList<>();
        try (ClusterAdmin admin = ClusterAdmin.of(nodes.address(1));
                QuorateClient client = QuorateClient.of(nodes.address(1))) {
            for (SlotStatus status : source().slots()) {
                admin.typed()
                        .changeSlot(
                                SOURCE,
                                SlotCommand.of(
                                        SlotCommand.Operation.DROP,
                                        status.slot().name()));
            }
            LogSlice slice = admin.tail(SOURCE, released, Duration.ZERO);
            // A replica remembers the outcomes of what it has applied since it was opened.
            source().checkpoint(TwoClusters.PATIENCE).join();
            nodes.stopAll();
            nodes.start(1);
            run("kv put source restarted yes" + at);
            KvMirror mirror = new KvMirror(
                    new KvSource(admin, admin.find(SOURCE), KvClient.of(client.shard(SOURCE))),
                    KvClient.of(client.shard(new ShardId("target"))),
                    "unknown",
                    new KvFilter(KvCommand.Write.class, Bytes.utf8("unknown/")),
                    warnings::add);

            mirror.take(slice.entries(), released);
        }

        assertThat(warnings).singleElement().asString().contains("no record", "[" + released + "]");
    }

    @Test
    void aSubscriberGetsNoFailedOrRefusedEntryAndNothingAfterAPause() {
        run("slots create source subscriber" + at);
        try (ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            List<Lsn> given = new ArrayList<>();
            Subscription subscription = new Subscription(
                    admin,
                    SOURCE,
                    "subscriber",
                    entry -> true,
                    (entries, upTo) -> entries.forEach(entry -> given.add(entry.lsn())));
            cas("subscriber/k", "x", "failed");
            append(Bytes.utf8("not a command"));
            Lsn done = cas("subscriber/k", null, "1");
            subscription.deliver();
            assertThat(given).containsExactly(done);

            run("slots pause source subscriber" + at);
            Lsn later = cas("subscriber/k", "1", "2");
            assertThatThrownBy(subscription::deliver).hasMessageContaining("slot subscriber is paused");
            assertThat(given).containsExactly(done);

            run("slots resume source subscriber" + at);
            subscription.deliver();
            assertThat(given).containsExactly(done, later);
        }
    }

    @Test
    @Timeout(120)
    void logTailPrintsNothingThatIsCommittedAfterAPause() {
        run("slots create source tail" + at);
        cas("tail/early", null, "1");
        StringWriter out = new StringWriter();
        Writer pausing = new FilterWriter(out) {
            private boolean printed;

            @Override
            public void write(String text, int offset, int length) throws IOException {
                super.write(text, offset, length);
                if (!printed && text.contains("\"lsn\"")) {
                    printed = true;
                    run("slots pause source tail" + at);
                    cas("tail/late", null, "1");
                }
            }
        };
        StringWriter err = new StringWriter();

        int status = Main.commandLine(new PrintWriter(pausing, true), new PrintWriter(err, true))
                .execute(("log tail source --slot tail --follow --json --timeout 60s" + at).split(" "));

        assertThat(out.toString()).containsOnlyOnce("\"lsn\"").contains("slot tail is paused");
        assertThat(status).isEqualTo(ExitCode.REFUSED.status());
    }

    @Test
    void aKeyWithATimeToLiveExpiresInTheMirrorToo() {
        mirror("ttl", "all");
        run("kv put source ttl/k v --ttl 1h" + at);
        mirror("ttl", "all");
        assertThat(target("ttl/k")).contains("v");
        run("kv put source ttl/k v --ttl 1ms" + at);
        await().atMost(TwoClusters.PATIENCE).until(() -> {
            mirror("ttl", "all");
            return target("ttl/k").isEmpty();
        });
    }

    @Test
    void aMirrorInAProgramOwnsItsSlotAndReportsAGap() {
        cas("program/older", null, "1");
        cas("program/unwanted", null, "1");
        run("slots create source program" + at);
        try (ClusterAdmin admin = ClusterAdmin.of(nodes.address(1));
                QuorateClient client = QuorateClient.of(nodes.address(1))) {
            KvSource from = new KvSource(admin, admin.find(SOURCE), KvClient.of(client.shard(SOURCE)));
            KvClient to = KvClient.of(client.shard(new ShardId("target")));
            KvFilter filter = new KvFilter(KvCommand.Write.class, Bytes.utf8("program/"));
            KvFilter unwanted = new KvFilter(KvCommand.Write.class, Bytes.utf8("program/unwanted"));
            Function<String, Subscription> subscribe = name -> new Subscription(
                    admin, SOURCE, "program", filter.and(unwanted.negate()), new KvMirror(from, to, name, filter));
            subscribe.apply("first");
            assertThat(target("program/older")).contains("1");
            assertThat(target("program/unwanted")).isEmpty();
            cas("program/k", null, "1");

            assertThatThrownBy(() -> subscribe.apply("second")).hasMessageContaining("belongs to another reader");
            subscribe.apply("first").deliver();
            assertThat(target("program/k")).contains("1");
            assertThat(admin.typed().possibleLosses()).isEmpty();

            run("slots confirm source program " + cas("program/k", "1", "2") + at);
            assertThatThrownBy(() -> subscribe.apply("first")).hasMessageContaining("lacks changes");
            assertThat(admin.typed().possibleLosses()).hasSize(1);
        }
    }

    @Test
    void aWriteThatWaitsLongForItsMirrorIsANotice() {
        mirror("stopped", "all");
        Lsn waiting = cas("stopped/k", null, "1");
        UnreadSlots unread = new UnreadSlots();
        long now = System.currentTimeMillis();
        Function<Integer, List<ClusterFinding>> afterHours = hours ->
                unread.findings(List.of(source()), now + Duration.ofHours(hours).toMillis()).stream()
                        .filter(finding -> finding.message().contains("'stopped'"))
                        .toList();

        ClusterFinding finding = await().atMost(TwoClusters.PATIENCE)
                .until(() -> afterHours.apply(1), found -> !found.isEmpty())
                .get(0);

        assertThat(finding.severity()).isEqualTo(ClusterFinding.Severity.NOTICE);
        assertThat(finding.actions().toString()).contains("stopped");
        assertThat(afterHours.apply(0)).isEmpty();
        unread.noteRead(source(), "stopped", waiting);
        assertThat(afterHours.apply(1)).isEmpty();
    }
}
