package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Change;
import io.quorate.tables.Event;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs two processes of examples/postgres between three nodes and a real PostgreSQL, and follows docs/changes.md. */
class PostgresCopyTest {
    private static final Path EXAMPLE = Path.of("../examples/postgres/src/main");
    private static final Path SOURCES = EXAMPLE.resolve("java/com/example/customers");
    private static final Path GUIDE = Path.of("../docs/changes.md");
    private static final String PACKAGE = "com.example.customers.";
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    private static final JsonMapper JSON = new JsonMapper();

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Process> copies = new ArrayList<>();
    private volatile ClassLoader build;
    private LocalCluster nodes;
    private PostgresServer postgres;
    private Router route;
    private int commands;

    @TempDir
    private Path directory;

    @TempDir
    private Path home;

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void theGuideQuotesTheExampleWhichIsShort() throws IOException {
        String program = Files.readString(SOURCES.resolve("PostgresCopy.java"));
        String example = Files.readString(SOURCES.resolve("Customers.java")) + program;

        assertThat(program.lines().count()).isLessThan(80);
        blocks("java").forEach(block -> assertThat(example).containsIgnoringWhitespaces(block.split("\n\n")));
        assertThat(blocks("sql").getFirst()).isEqualTo(Files.readString(EXAMPLE.resolve("resources/schema.sql")));
    }

    @Test
    @Tag("release")
    void theCopyEqualsAnExportAfterAKillASplitAnUpgradeAndARestore() throws Exception {
        try (URLClassLoader first = compile("first", UnaryOperator.identity());
                URLClassLoader second = compile("second", PostgresCopyTest::withBackfill);
                PostgresServer server = new PostgresServer(home);
                LocalCluster cluster = LocalCluster.daemons(directory.resolve("nodes"), _ -> application())) {
            build = first;
            postgres = server;
            nodes = cluster.init(3);
            postgres.psql("-c", Files.readString(EXAMPLE.resolve("resources/schema.sql")));
            nodes.run("shards create all --application customers");
            nodes.apply("routes: {customers: {ranges: [{shard: all}]}}");
            try (QuorateClient client = nodes.client()) {
                route = Router.open(client, "customers");
                startCopy();
                startCopy();
                followGuide();
                checkAfter("kills", this::kill);
                checkAfter("a split", () -> nodes.run("shards split all --at m --into low,high --yes"));
                checkAfter("an upgrade", () -> upgrade(second));
                assertThat(query("select revision from last_reset")).containsExactly("0");
                restore(first);
            }
        } finally {
            copies.forEach(copy -> copy.destroyForcibly().onExit().join());
        }
    }

    private static String withBackfill(String source) {
        return source.replace(
                        "Customer(String name, String city, long cents)",
                        "Customer(String name, String city, long cents, int rank)")
                .replace("it.cents())", "it.cents(), 0)")
                .replace(".build()", """
                        .version(2).added(Customer.class, "rank")
                        .backfill(CUSTOMERS, it -> new Customer(it.name(), it.city(), 2 * it.cents(), 1)).build()""");
    }

    private URLClassLoader compile(String name, UnaryOperator<String> edit) throws IOException {
        Path classes = Files.createDirectory(directory.resolve(name));
        Path service = Files.writeString(
                classes.resolve("Customers.java"), edit.apply(Files.readString(SOURCES.resolve("Customers.java"))));
        String program = SOURCES.resolve("PostgresCopy.java").toString();
        String[] arguments = {"-proc:none", "-cp", CLASS_PATH, "-d", classes.toString(), service.toString(), program};
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
                .isZero();
        return new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    }

    private Application application() {
        try {
            return (Application)
                    build.loadClass(PACKAGE + "Customers").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** It keeps the first build through the upgrade. */
    private void startCopy() throws IOException {
        copies.add(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        directory.resolve("first") + File.pathSeparator + CLASS_PATH,
                        PACKAGE + "PostgresCopy",
                        nodes.servers(3),
                        postgres.url())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "postgres-copy-" + copies.size() + ".log")
                        .toFile())
                .start());
    }

    private void followGuide() throws IOException {
        Pattern.compile("quorate tables call customers (\\w+) '(.*)'")
                .matcher(Files.readString(GUIDE))
                .results()
                .forEach(call -> assertThat(nodes.command("tables", "call", "customers", call.group(1), call.group(2))
                                .status())
                        .isZero());
        awaitEqual("the guide's calls");
        assertThat(postgres.psql("-c", blocks("sql").getLast()).stripTrailing().replaceAll("(?m) +$", ""))
                .isEqualTo(blocks("text").getFirst().stripTrailing());
    }

    private Object kill() throws IOException {
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> query("select * from customers").size() > 100);
        copies.getFirst().destroyForcibly();
        startCopy();
        postgres.kill();
        postgres.start();
        return nodes.start(1);
    }

    private Object upgrade(ClassLoader next) throws IOException {
        build = next;
        for (int node = 1; node <= 3; node++) {
            nodes.start(node);
            nodes.awaitHealthy();
        }
        return nodes.run("shards upgrade customers");
    }

    private void restore(ClassLoader program) throws Exception {
        nodes.run("backup create " + directory.resolve("backups"));
        send(
                        "lost",
                        new TupleWriter()
                                .string("Save")
                                .string("lost")
                                .string("Oslo")
                                .integer(1))
                .join();
        checkAfter("the backup", () -> nodes);
        long revision = Long.parseLong(
                query("select revision from customer_rows where name = 'lost'").getFirst());
        nodes.run("shards remove low --yes --force");
        nodes.run("backup restore " + directory.resolve("backups") + " --only low");

        assertThat(awaitEqual("a restore")).noneMatch(row -> row.startsWith("lost|"));
        storeLate(program, revision + 1);
        checkAfter("a late write of a lost row", () -> nodes);
    }

    /** Does what a program would that has stood still since before the restore. */
    private void storeLate(ClassLoader program, long revision) throws ReflectiveOperationException {
        Constructor<?> customer =
                program.loadClass(PACKAGE + "Customers$Customer").getDeclaredConstructors()[0];
        Method store = program.loadClass(PACKAGE + "PostgresCopy").getDeclaredMethod("store", String.class, List.class);
        customer.setAccessible(true);
        store.setAccessible(true);
        Optional<Record> row = Optional.of((Record) customer.newInstance("late", "Oslo", 1));
        Change<Record> insert = new Change<>("late", Change.Kind.INSERT, Optional.empty(), row);
        store.invoke(null, postgres.url(), List.of(new Event<>("late", revision, 0, insert)));
    }

    /** Writes during a change, and once more after it. */
    private void checkAfter(String name, Callable<?> change) throws Exception {
        FutureTask<?> running = new FutureTask<>(change);
        new Thread(running, "change").start();
        await().atMost(LocalCluster.TIMEOUT.multipliedBy(3)).pollInSameThread().until(() -> {
            boolean done = running.isDone();
            Stream.generate(this::write).limit(50).toList().forEach(CompletableFuture::join);
            return done;
        });
        running.get();
        awaitEqual(name);
    }

    private CompletableFuture<?> write() {
        String name = (char) random.nextInt('a', 'z') + "" + random.nextInt(40);
        return send(
                name,
                random.nextInt(4) == 0
                        ? new TupleWriter().string("Remove").string(name)
                        : new TupleWriter()
                                .string("Save")
                                .string(name)
                                .string("Oslo")
                                .integer(random.nextInt(9999)));
    }

    private CompletableFuture<?> send(String name, TupleWriter command) {
        return route.at(Bytes.utf8(name))
                .idempotent(new IdempotencyKey("command " + commands++))
                .append(command.toBytes())
                .thenAccept(outcome -> assertThat(outcome)
                        .isInstanceOfSatisfying(
                                AppendOutcome.Committed.class,
                                done -> assertThat(done.result().refused()).isFalse()));
    }

    private List<String> query(String sql) throws IOException {
        return postgres.psql("-At", "-c", sql).lines().toList();
    }

    private List<String> awaitEqual(String after) throws IOException {
        Path file = directory.resolve("export-" + after.replaceAll("\\W", "-"));
        nodes.run("tables export customers customers --save " + file);
        List<String> exported = Files.readAllLines(file).stream()
                .map(JSON::readTree)
                .map(row -> Stream.of("name", "city", "cents")
                        .map(field -> row.get(field).asString())
                        .collect(Collectors.joining("|")))
                .toList();
        await("the copy after " + after)
                .atMost(LocalCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(query("select * from customers order by name"))
                        .isNotEmpty()
                        .isEqualTo(exported));
        return exported;
    }
}
