package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.salvage.ReplicaCopy;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.files.FileRows;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An own state and Quorate's rows stay at one position through saves, failures, copies and salvage. */
class OwnStateStoreTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final ClusterId CLUSTER = new ClusterId(new UUID(3, 4));

    @TempDir
    Path directory;

    private final Text application = new Text();
    private Step duringSave = (live, saved) -> {};
    private Runnable duringApply = () -> {};
    private Path opened;

    private interface Step {
        void run(Path live, Path saved) throws Exception;
    }

    /** Appends each entry to a file, and throws after it has appended an exclamation mark. */
    private final class Text implements StatefulApplication {
        @Override
        public String name() {
            return "text";
        }

        @Override
        public boolean isImmutable(String file) {
            return file.endsWith(".sst");
        }

        @Override
        public OwnState open(ShardId shard, Path live) throws IOException {
            opened = live;
            Path file =
                    Files.writeString(live.resolve("text"), "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return new OwnState() {
                @Override
                public ApplyResult apply(LogEntry entry, ApplyContext context) throws IOException {
                    Files.write(file, entry.payload().toArray(), StandardOpenOption.APPEND);
                    if (entry.payload().utf8().equals("+")) {
                        context.timers().schedule(Bytes.utf8("id"), 1, Bytes.utf8("t"));
                    }
                    duringApply.run();
                    if (entry.payload().utf8().equals("!")) {
                        throw new IOException("poison");
                    }
                    return ApplyResult.OK;
                }

                @Override
                public Bytes query(Bytes query) throws IOException {
                    return Bytes.wrap(Files.readAllBytes(file));
                }

                @Override
                public Saver save(Path saved) throws IOException {
                    Files.copy(file, saved.resolve("text"));
                    return () -> duringSave.run(live, saved);
                }
            };
        }
    }

    /** A replica whose rows are in memory, so that it needs no close. */
    private final class Run {
        final OwnStateStore store;
        final ReplicaStateMachine machine;

        Run(Optional<Path> checkpoint, boolean standby) {
            store = (OwnStateStore) OwnStores.of(new MemoryStateStores(), application, SHARD, 1)
                    .open(directory.resolve("live"), checkpoint);
            machine = machineOf(store, OwnStores.bind(application, store), standby);
        }

        Run apply(String letters) {
            next(machine, entries(letters));
            return this;
        }

        String read() {
            QueryResult result = store.query(Bytes.EMPTY);
            return result.value().utf8() + "@" + result.applied().value();
        }

        Optional<Path> save() {
            Path checkpoint = directory.resolve("checkpoint");
            store.checkpoint(checkpoint);
            return Optional.of(checkpoint);
        }
    }

    private Run fresh() {
        return new Run(Optional.empty(), false);
    }

    private static ReplicaStateMachine machineOf(StateStore store, Application application, boolean standby) {
        return new ReplicaStateMachine(
                store,
                application,
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(LogVersions.FIRST, new UUID(5, 6), standby),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    private static List<LogRecord> entries(String letters) {
        return Stream.of(letters.split(""))
                .map(letter -> LogRecord.sessionless(EntryKind.USER, Bytes.utf8(letter)))
                .toList();
    }

    private static EntryBatch batch(List<LogRecord> records) {
        return new EntryBatch(CLUSTER, Generation.FIRST, 1, records);
    }

    private static void next(ReplicaStateMachine machine, List<LogRecord> records) {
        machine.apply(1, machine.position().index() + 1, batch(records));
    }

    private static List<LogRecord> parts(StateStore store) {
        List<LogRecord> parts = new ArrayList<>();
        try (StateSnapshot snapshot = OwnStateStore.toCopy(store)) {
            ShippedState.Copy copy = new ShippedState.Copy(
                    1, LogHistory.of(new UUID(1, 2)), snapshot.position().lsn(), 1, 0);
            StateCopy.cut(
                    snapshot,
                    copy,
                    20,
                    part -> parts.add(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE))));
        }
        return parts;
    }

    @Test
    void writesContinueWhileASaveFinishesAndAreNotInIt() {
        Run run = fresh().apply("ab");
        duringSave = (live, saved) ->
                CompletableFuture.runAsync(() -> run.apply("c")).get(1, TimeUnit.MINUTES);
        assertThat(new Run(run.save(), false).read()).isEqualTo("ab@2");
        assertThat(run.read()).isEqualTo("abc@3");
    }

    @Test
    void aSaveThatBeginsWithinABatchWaitsForItsEnd() throws Exception {
        Run run = fresh();
        FutureTask<Optional<Path>> save = new FutureTask<>(run::save);
        duringApply = () -> {
            duringApply = () -> {};
            Thread saver = new Thread(save);
            saver.start();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> save.isDone() || saver.getState() == Thread.State.WAITING);
        };
        run.apply("ab");
        assertThat(new Run(save.get(), false).read()).isEqualTo("ab@2");
    }

    @Test
    void aRetryAfterARestartIsNotAppliedAgain() {
        Run run = fresh();
        LogRecord write = LogRecord.of(EntryKind.USER, new WriterId(1), 1, 0, Bytes.utf8("a"));
        next(
                run.machine,
                List.of(
                        LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000)),
                        write));
        Run again = new Run(run.save(), false);
        assertThat(again.machine.apply(1, 1, batch(List.of(write))))
                .containsExactly(new AppendOutcome.Committed(new Lsn(2), ApplyResult.OK));
        assertThat(again.read()).isEqualTo("a@2");
    }

    @Test
    void aStateThatFailedHalfwayIsNeverUsedAgain() {
        Run run = fresh().apply("a");
        assertThatThrownBy(() -> run.apply("b!")).hasMessageContaining("failed at entry 3");
        assertThat(opened.resolve("text")).hasContent("ab!");
        assertThat(run.store.position().lsn()).isEqualTo(new Lsn(1));
        assertThatThrownBy(run::read).hasMessageContaining("poison");
        assertThatThrownBy(run::save).hasMessageContaining("poison");
        assertThatThrownBy(() -> parts(run.store)).hasMessageContaining("poison");
    }

    @Test
    void aFailedSaveLeavesNothingAndTheNextOneWorks() {
        Run run = fresh().apply("a");
        Map<String, Step> faults = Map.of(
                "out of order",
                        (live, saved) -> {
                            throw new IOException("out of order");
                        },
                "hard link", (live, saved) -> Files.createLink(saved.resolve("link"), live.resolve("text")),
                "not valid in the charset",
                        (live, saved) -> Files.createDirectory(Path.of(URI.create(saved.toUri() + "%FF"))),
                "symbolic link",
                        (live, saved) -> Files.createSymbolicLink(saved.resolve("link"), live.resolve("text")));
        faults.forEach((message, fault) -> {
            duringSave = fault;
            assertThatThrownBy(run::save).hasMessageContaining("cannot save").hasMessageContaining(message);
            assertThat(directory.resolve("checkpoint")).doesNotExist();
        });
        duringSave = (live, saved) -> {};
        assertThat(new Run(run.apply("b").save(), false).read()).isEqualTo("ab@2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file.0", "rows", "QUORATE-FILES"})
    void aDamagedOrMissingFileIsNamed(String name) throws IOException {
        Optional<Path> checkpoint = fresh().apply("abc").save();
        Path file = checkpoint.orElseThrow().resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[1]++;
        Files.write(file, bytes);
        assertThatThrownBy(() -> new Run(checkpoint, false)).hasMessageContaining(file.toString());
        Files.delete(file);
        assertThatThrownBy(() -> new Run(checkpoint, false))
                .hasMessageContaining(file.toString())
                .hasMessageContaining("missing");
    }

    @Test
    void onlyImmutableFilesAreSharedWithACheckpoint() throws IOException {
        Run run = fresh().apply("a");
        Path table = Files.writeString(opened.resolve("1.sst"), "table");
        duringSave = (live, saved) -> Files.createLink(saved.resolve("1.sst"), table);
        Optional<Path> checkpoint = run.save();
        new Run(checkpoint, false).apply("b");
        assertThat(new Run(checkpoint, false).read()).isEqualTo("a@1");
        assertThat(Files.isSameFile(table, opened.resolve("1.sst"))).isTrue();
    }

    @Test
    void aCopyBringsTheWholeTreeThroughARestart() {
        duringSave = (live, saved) -> {
            Files.createDirectories(saved.resolve("deep/hollow"));
            Files.createFile(saved.resolve("deep/empty"));
            Files.writeString(saved.resolve("deep/sum.md5"), "x".repeat(100));
        };
        List<LogRecord> parts = parts(fresh().apply("abc").store);
        duringSave = (live, saved) -> {};
        Run first = new Run(Optional.empty(), true);
        next(first.machine, parts.subList(0, 3));
        assertThatThrownBy(() -> parts(first.store)).hasMessageContaining("still being copied");
        Run second = new Run(first.save(), true);
        next(second.machine, parts);
        next(second.machine, parts);
        assertThat(second.read()).isEqualTo("abc@3");
        assertThat(opened.resolve("deep/hollow")).isEmptyDirectory();
        assertThat(opened.resolve("deep/empty")).isEmptyFile();
        assertThat(opened.resolve("deep/sum.md5")).hasContent("x".repeat(100));
        assertThat(second.store.view(Keyspace.USER).get(FileRows.key(4, 0))).isEmpty();
    }

    @Test
    void aSenderThatIsStoppedDuringItsSaveClosesNoFileOfTheApplication() throws IOException {
        Run run = fresh().apply("a");
        Thread sender = Thread.currentThread();
        try (FileChannel file = FileChannel.open(opened.resolve("text"))) {
            duringSave = (live, saved) -> {
                sender.interrupt();
                file.size();
            };
            try {
                OwnStateStore.toCopy(run.store).close();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            assertThat(file.isOpen()).isTrue();
        }
    }

    @Test
    void aTimerFiresOnceAfterARestartAndOnAPromotedCopy() {
        Run run = fresh();
        next(
                run.machine,
                List.of(LogRecord.sessionless(
                        EntryKind.VERSIONS, new LogVersions(VersionSupport.EMBEDDING, 1).encode())));
        run.apply("+");
        Run standby = new Run(Optional.empty(), true);
        next(standby.machine, parts(run.store));
        next(
                standby.machine,
                List.of(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(new UUID(5, 6), false))));
        for (Run later : List.of(new Run(run.save(), false), standby)) {
            assertThat(later.machine.timers().pending()).isOne();
            List<LogRecord> due =
                    StoredTimers.due(later.store.view(Keyspace.SYSTEM), 1, SliceLimits.DEFAULT, timer -> true);
            next(later.machine, due);
            next(later.machine, due);
            assertThat(later.read()).startsWith("+t@");
            assertThat(later.machine.timers().pending()).isZero();
        }
    }

    @Test
    void filesAndKeysAreNeverTakenForEachOther() {
        Run run = fresh().apply("a");
        StateStore keys = new MemoryStateStores().open(directory, Optional.empty());
        assertThatThrownBy(() -> next(new Run(Optional.empty(), true).machine, parts(keys)))
                .hasMessageContaining("consists of keys");
        assertThatThrownBy(() -> next(machineOf(keys, new KvApplication(), true), parts(run.store)))
                .hasMessageContaining("consists of files");
        assertThatThrownBy(() -> RocksDbStateStoreFactory.verify(run.save().orElseThrow()))
                .hasMessageContaining("QUORATE-STATE");
        assertThatThrownBy(() -> StateDigest.of(OwnStateStore.toCompare(run.store)))
                .hasMessageContaining("the digest is unknown");
    }

    @Test
    void salvageKeepsTheFilesWithoutTheEntryThatFailed() throws IOException {
        ClosedGroup log = new ClosedGroup.Ordered() {
            @Override
            public void copyTo(Path target) throws IOException {
                Files.createFile(target);
            }

            @Override
            public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
                into.accept(1, 0, batch(entries("a!b")).encode());
                into.accept(1, 1, batch(entries("c")).encode());
                throw new IOException("torn");
            }
        };
        PeerId self = PeerId.parse("n1.00000000deadbeef");
        ShardDescriptor shard = new ShardDescriptor(
                CLUSTER, SHARD, Generation.FIRST, "text", List.of(new Peer(self, "127.0.0.1:1", Role.VOTER)));
        Path none = directory.resolve("none");
        SetAsideDirectory aside = new SetAsideDirectory(directory);
        SetAsideReplica kept = new ReplicaCopy(
                        new ReplicaCopy.Parts(shard, log, none, none, none), new MemoryStateStores(), application)
                .to(aside, self, "a test", List.of())
                .orElseThrow();
        List<String> lines = Files.readAllLines(aside.export(kept.id(), new MemoryStateStores()));
        assertThat(lines).hasSize(5).first().isEqualTo("{\"file\":\"text\",\"offset\":0,\"contentBase64\":\"YWJj\"}");
        assertThat(lines.get(2)).contains("failed");
    }

    @Test
    void aCheckpointOfTheFirstFormatOpens() throws IOException {
        Path checkpoint = Files.createDirectory(directory.resolve("pinned"));
        Files.writeString(checkpoint.resolve("file.0"), "ab");
        Files.write(checkpoint.resolve("rows"), HexFormat.of().parseHex("02000000016b0000000176ff"));
        Files.write(
                checkpoint.resolve("QUORATE-FILES"),
                HexFormat.of()
                        .parseHex(
                                "01000000000000000c6fd1284c0000002501000000000000000200000000000000010000000000000000"
                                        + "00000000000000013081bcb00000001801020004746578740000000000000002e2a2293679dab9c768463cad"));
        Run run = new Run(Optional.of(checkpoint), false);
        assertThat(run.read()).isEqualTo("ab@2");
        assertThat(run.store.view(Keyspace.SYSTEM).get(Bytes.utf8("k"))).contains(Bytes.utf8("v"));
        assertThat(FileRows.key(1, 2).toArray()).asHexString().isEqualTo("000000010000000000000002");
    }
}
