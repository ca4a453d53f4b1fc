package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.data.PurgeTest.People.Add;
import io.quorate.cli.command.data.PurgeTest.People.Has;
import io.quorate.cli.command.data.PurgeTest.People.Invite;
import io.quorate.cli.command.data.PurgeTest.People.Remove;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tables.Index;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A purge on whole nodes. The tests know no list of places: they search every file of the members' nodes. The marks are random, so that
 * compression leaves them as they are, and each test finds them on the disks before it purges. Node n4 has only standbys.
 */
@Tag("integration")
class PurgeTest {
    private static final Random RANDOM = new Random(1);

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static QuorateClient client;

    /** Its commands answer with the row, so that sessions and idempotency keys store it. */
    public static final class People extends TableApplication {
        record Person(String name, String email, String note) {}

        record Key(String name) {}

        sealed interface Call<R> extends Request<R> {}

        record Add(String name, String email, String note) implements Call<Person> {}

        record Remove(String name) implements Call<Boolean> {}

        record Invite(String name, String guest, String note) implements Call<Boolean> {}

        record Has(String name) implements Call<Boolean> {}

        static final Table<Key, Person> PEOPLE = Table.of("people", Key.class, Person.class);
        static final Index<Person> BY_EMAIL = PEOPLE.index("by-email", "email");

        static final Schema SCHEMA = Schema.builder("people", Call.class)
                .table(PEOPLE)
                .index(BY_EMAIL)
                .command(Add.class, (it, state) -> state.put(PEOPLE, new Person(it.name(), it.email(), it.note())))
                .command(Remove.class, (it, state) -> state.delete(PEOPLE, new Key(it.name())))
                .command(Invite.class, (it, state) -> {
                    state.send(new Add(it.guest(), "", it.note()));
                    return true;
                })
                .query(
                        Has.class,
                        (it, state) -> state.get(PEOPLE, new Key(it.name())).isPresent())
                .build();

        public People() {
            super(SCHEMA);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.daemons(directory, node -> new People()).init(3);
        nodes.start(4);
        nodes.run("nodes add " + nodes.address(4));
        client = nodes.client();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        nodes.close();
    }

    private static TableClient create(String shard, String options) {
        nodes.run("shards create " + shard + " --application people " + options);
        return TableClient.of(People.SCHEMA, client.shard(new ShardId(shard)));
    }

    private static String mark(int bytes) {
        byte[] noise = new byte[bytes];
        RANDOM.nextBytes(noise);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(noise);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void afterASuccessfulPurgeNoFileOfAMemberHasTheMark(String engine) throws IOException {
        TableClient people = create(engine, "--nodes n1,n2 --consensus " + engine);
        nodes.run("standby create " + engine + "-spare --application people --nodes n4 --consensus " + engine);
        nodes.run("standby attach " + engine + " " + nodes.address(4) + " --as " + engine + "-spare");
        nodes.run("archive start " + engine + " " + directory.resolve("archive-" + engine) + " --flush 1s");
        nodes.run("slots create " + engine + " reader");
        Add small = new Add("a" + mark(30), mark(30), mark(30));
        Add large = new Add("b", "", mark(300_000));
        Add kept = new Add("c", "", mark(300_000));
        List<String> marks = List.of(small.name(), small.email(), small.note(), large.note());
        people.call(kept);
        nodes.run(
                "snapshot take " + engine); // The next table then begins with the marked key, which the MANIFEST lists.
        people.call(small, new IdempotencyKey("small"));
        people.call(large, new IdempotencyKey("large"));
        nodes.run("snapshot take " + engine);
        nodes.run("peers add " + engine + " " + nodes.address(3));
        nodes.eventually("snapshot take " + engine);
        people.call(new Remove(large.name()));
        people.call(new Remove(small.name()));
        assertThat(filesWith(small.name())).anyMatch(file -> file.contains("MANIFEST"));
        assertThat(filesWith(small.email())).anyMatch(file -> file.endsWith(".sst"));
        assertThat(filesWith(large.note())).anyMatch(file -> file.endsWith(".blob"));

        nodes.run("slots pause " + engine + " reader");
        assertThat(nodes.printed(ExitCode.PARTLY.status(), "snapshot take " + engine + " --purge"))
                .contains("quorate slots drop " + engine + " reader");
        nodes.run("slots resume " + engine + " reader");
        long confirmed = applied(engine);
        nodes.run("slots confirm " + engine + " reader " + confirmed);
        CommandRun purge = nodes.expect(ExitCode.OK, "snapshot take " + engine + " --purge");

        for (String mark : marks) {
            assertThat(filesWith(mark)).isEmpty();
        }
        assertThat(purge.err()).contains("the archive at", "the standby of");
        assertThat(filesWith(kept.note())).isNotEmpty();
        assertThatThrownBy(() -> people.call(small, new IdempotencyKey("small")))
                .hasMessageContaining("erased its result");
        assertThat(people.call(new Has(small.name()))).isFalse();
        assertThat(people.call(new Add("d", "", "")).name()).isEqualTo("d");
        try (ClusterAdmin admin = nodes.admin()) {
            assertThat(admin.tail(new ShardId(engine), new Lsn(confirmed + 1), Duration.ZERO)
                            .entries())
                    .isNotEmpty();
        }
        nodes.run("verify " + engine);
    }

    private static long applied(String shard) {
        try (ClusterAdmin admin = nodes.admin()) {
            return admin.typed().leader(new ShardId(shard)).appliedLsn();
        }
    }

    @Test
    void aResultThatItsWriterHasNotAcknowledgedIsErasedAndItsRetryIsNotAppliedAgain() throws IOException {
        TableClient people = create("session", "--nodes n1");
        people.call(new Add("bob", "", ""));
        ManagedShard shard = nodes.shard("n1", new ShardId("session"));
        Function<LogRecord, AppendOutcome> append =
                record -> shard.append(record, WriteConcern.MAJORITY, LocalCluster.TIMEOUT)
                        .join();
        Committed opened = (Committed)
                append.apply(LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(600_000)));
        WriterId writer = new WriterId(opened.lsn().value());
        TableClient retrying = TableClient.of(
                People.SCHEMA,
                command -> append.apply(LogRecord.of(EntryKind.USER, writer, 1, 0, command)),
                UnaryOperator.identity());
        Add ann = new Add("ann", "", mark(30));
        retrying.call(ann);
        people.call(new Remove("ann"));
        assertThat(retrying.call(ann).note()).isEqualTo(ann.note());

        nodes.run("snapshot take session --purge");

        assertThat(filesWith(ann.note())).isEmpty();
        assertThatThrownBy(() -> retrying.call(ann)).hasMessageContaining("erased its result");
        assertThat(people.call(new Has("ann"))).isFalse();
    }

    @Test
    void witnessesObserversAndCodedEntriesKeepNothing() throws IOException {
        TableClient pair = create("pair", "--nodes n1,n2");
        nodes.run("peers add pair " + nodes.address(3) + " --role witness");
        TableClient watched = create("watched", "--nodes n1");
        nodes.run("peers add watched " + nodes.address(2) + " --role observer");
        TableClient coded = create("coded", "--nodes n1,n2,n3 --consensus paxos --coding 2");
        String note = mark(60_000);
        for (TableClient people : List.of(pair, watched, coded)) {
            people.call(new Add("ann", "", note));
            people.call(new Remove("ann"));
        }
        assertThat(filesWith(note)).anyMatch(file -> file.startsWith("n3"));

        List.of("pair", "watched", "coded").forEach(shard -> nodes.run("snapshot take " + shard + " --purge"));

        assertThat(filesWith(note)).isEmpty();
        assertThat(filesWith(note.substring(0, 40))).isEmpty();
    }

    @Test
    void theJournalsOfMessagesAreNamedUntilTheyAreDiscarded() throws IOException {
        TableClient people = create("guests", "--nodes n1");
        String note = mark(30);
        String guest = mark(30);
        people.call(new Invite("ann", guest, note));
        await().atMost(LocalCluster.TIMEOUT).until(() -> people.call(new Has(guest)));
        people.call(new Remove(guest));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.replicas("guests")
                        .getFirst()
                        .hostedApplication()
                        .inspection()
                        .filter(report -> report.messages().pending() == 0)
                        .isPresent());

        assertThat(nodes.printed(ExitCode.PARTLY.status(), "snapshot take guests --purge"))
                .contains("--discard-journals");
        assertThat(filesWith(note)).isNotEmpty();
        nodes.run("snapshot take guests --purge --discard-journals");

        assertThat(filesWith(note)).isEmpty();
        assertThat(filesWith(guest)).as("files with the message's routing key").isEmpty();
        people.call(new Invite("ann", "bob", ""));
        await().atMost(LocalCluster.TIMEOUT).until(() -> people.call(new Has("bob")));
    }

    @Test
    void aStandbyAndSavedMessagesOnAMembersNodeAreNamed() throws IOException {
        create("near", "--nodes n1").call(new Add("ann", "", ""));
        nodes.run("standby create beside --application people --nodes n1");
        nodes.run("standby attach near " + nodes.address(1) + " --as beside --wait");
        Path saved = Files.createDirectories(nodes.data(1).resolve("undelivered"))
                .resolve("near-" + UUID.randomUUID() + ".jsonl");
        Files.createFile(saved);

        assertThat(nodes.printed(ExitCode.PARTLY.status(), "snapshot take near --purge"))
                .contains("quorate shards remove beside", saved.getFileName().toString());
    }

    @Test
    void theOldShardOfASplitIsNamedUntilItIsRemoved() throws IOException {
        nodes.run("shards create whole --nodes n1");
        nodes.apply("routes: {users: {ranges: [{shard: whole}]}}");
        String value = mark(30);
        nodes.run("kv put whole ann " + "v" + value);
        nodes.run("shards split whole --into low,high --at m --yes");
        nodes.run("kv delete low ann");

        assertThat(nodes.printed(ExitCode.PARTLY.status(), "snapshot take low --purge"))
                .contains("quorate shards remove whole");
        nodes.run("shards remove whole --yes");
        nodes.run("snapshot take low --purge");
        nodes.run("snapshot take high --purge");

        assertThat(filesWith(value)).isEmpty();
    }

    /** Searches for the end of a mark, because a table stores only what a key does not share with the one before it. */
    private static List<String> filesWith(String mark) throws IOException {
        String end = mark.substring(mark.length() - 20);
        List<String> found = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            Files.walkFileTree(nodes.data(node), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    try {
                        // Closing a lock file would release this process's lock on it.
                        if (!file.toString().toLowerCase(Locale.ROOT).endsWith("lock")
                                && Files.readString(file, StandardCharsets.ISO_8859_1)
                                        .contains(end)) {
                            found.add(directory.relativize(file).toString());
                        }
                        return FileVisitResult.CONTINUE;
                    } catch (NoSuchFileException deleted) {
                        return FileVisitResult.CONTINUE;
                    }
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    return failure instanceof NoSuchFileException
                            ? FileVisitResult.CONTINUE
                            : super.visitFileFailed(file, failure);
                }
            });
        }
        return found;
    }
}
