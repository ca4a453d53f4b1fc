package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a running node one build after another. TutorialStepsTest does so with tables and the command. */
@Tag("release")
class DevNodeTest {
    private static final ShardId SHARD = new ShardId("sum-1");
    private static final String SOURCE = """
            import io.quorate.statemachine.app.*;
            import io.quorate.wal.log.*;

            public class Sum implements Application {
                public String name() { return "sum"; }
                public int version() { return 1; }
                public int oldestVersion() { return 1; }
                public ApplyResult apply(LogEntry entry, StateTransaction state) {
                    state.put(Bytes.EMPTY, Bytes.utf8(query(Bytes.EMPTY, state).utf8() + Rule.of(entry.payload().utf8())));
                    return ApplyResult.of(Bytes.EMPTY);
                }
                public Bytes query(Bytes query, StateView view) { return view.get(Bytes.EMPTY).orElse(Bytes.EMPTY); }
            }

            class Rule {
                static final double WIDE_CONSTANT = 1.5;
                static String of(String text) { return "" + Integer.parseInt(text); }
            }
            """;
    private static final String TABLES = """
            import io.quorate.tables.*;

            public class Sum extends TableApplication {
                record Key(String id) {}
                record Row(String id, int total) {}
                sealed interface Call<R> extends Request<R> {}
                record Add(String id) implements Call<String> {}
                record Count(String id) implements Call<String> {}
                static final Table<Key, Row> ROWS = Table.of("rows", Key.class, Row.class);
                /*members*/
                public Sum() {
                    super(Schema.builder("sum", Call.class).table(ROWS)/*parts*/
                            .command(Add.class, (it, state) -> {
                                state.put(ROWS, new Row(it.id(), 1));
                                var user = state.caller().user();
                                return user.map(who -> who.name() + " of " + who.claim("tenant").get()).orElse("nobody");
                            })
                            .query(Count.class, (it, state) -> "rows: " + state.count(ROWS.where(it.id())))
                            .build());
                }
            }
            """;

    @TempDir
    private Path temp;

    private Path classes;
    private BuildFiles files;
    private DevNode node;
    private String server;
    private String api;

    @BeforeEach
    void createProject() throws IOException {
        classes = temp.resolve("target classes");
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve("io.quorate.statemachine.app.Application"), "Sum");
        files = new BuildFiles(List.of(classes));
    }

    private DevNode.Started start(BuildFiles build, boolean keepsData) throws IOException {
        List<Integer> ports = FreePorts.pick(2);
        Path directory = Files.createDirectories(temp.resolve("node"));
        node = new DevNode(directory, ports.get(0), ports.get(1), Consensus.RAFT, keepsData);
        server = "127.0.0.1:" + ports.get(0);
        api = "http://127.0.0.1:" + ports.get(1) + "/api/v1/shards/sum/";
        return node.start(build);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private void compile(String source) throws IOException {
        String file = Files.writeString(temp.resolve("Sum.java"), source).toString();
        String path = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        path += File.pathSeparator + classes;
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", "-cp", path, "-d", classes.toString(), file))
                .isZero();
    }

    private String add(String text) {
        try (QuorateClient client = QuorateClient.of(server)) {
            client.shard(SHARD).appendAndWait(Bytes.utf8(text));
            return client.shard(SHARD).queryAndWait(Bytes.EMPTY).value().utf8();
        }
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(api + path))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer dev:login|ann;tenant=acme")
                .POST(BodyPublishers.ofString("{\"id\": \"a\"}"))
                .build();
    }

    private String call(String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request(path), BodyHandlers.ofString()).body();
        }
    }

    private List<String> steps(BuildWatch watch, int count) throws IOException {
        List<String> notes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            watch.step(node, notes::add);
        }
        return notes;
    }

    private void assertRefused(BuildFiles build, String... reasons) {
        assertThatThrownBy(() -> node.takeUp(build))
                .isInstanceOf(UnusableBuildException.class)
                .hasMessageContainingAll(reasons);
    }

    @Test
    void anEditedHandlerAppliesOnlyToLaterCommandsAndABadBuildChangesNothing() throws Exception {
        compile(SOURCE);
        assertThat(start(files, true).routes().get(0).shards()).containsExactly("sum-1", "sum-2");
        assertThat(add("1")).isEqualTo("1");

        String edited = SOURCE.replace("\"\" + Integer", "\"+\" + Integer");
        compile(edited);
        assertThat(node.takeUp(files)).singleElement().asString().contains("still as version 1");
        assertThat(add("2")).isEqualTo("1+2");

        Path rule = classes.resolve("Rule.class");
        Files.write(rule, Arrays.copyOf(Files.readAllBytes(rule), 100));
        assertRefused(files, "the class Rule cannot be loaded");
        Files.delete(rule);
        assertRefused(files, "lacks the class Rule");
        Path jar = Files.writeString(temp.resolve("half.jar"), "PK");
        assertRefused(new BuildFiles(List.of(jar)), jar + " is damaged");
        compile(SOURCE.replace("return 1;", "return 2;"));
        assertRefused(files, "are at version 1", "oldestVersion()");
        compile(SOURCE.replace("\"sum\"", "\"total\""));
        assertRefused(files, "lacks the application 'sum'");
        assertThat(add("3")).isEqualTo("1+2+3");

        String second = edited.replace("int version() { return 1;", "int version() { return 2;");
        compile(second);
        assertThat(node.takeUp(files)).singleElement().asString().contains("from version 1 to 2");
        try (ClusterAdmin admin = ClusterAdmin.of(server)) {
            assertThat(admin.typed()
                            .surveyVersions(new ShardId("sum-2"))
                            .versions()
                            .applyVersion())
                    .isEqualTo(2);
        }
        compile(edited);
        assertRefused(files, "versions never go down");

        try (QuorateClient client = QuorateClient.of(server);
                ClusterAdmin admin = ClusterAdmin.of(server)) {
            client.shard(SHARD).append(Bytes.utf8("x"));
            await().until(() -> admin.problems(SHARD).toString().contains("NumberFormatException"));
        }
        compile(second);
        assertRefused(files, "shard sum-1 halts with it");
        compile(second.replace("Integer.parseInt(text)", "text"));
        node.takeUp(files);
        assertThat(add("4")).isEqualTo("1+2+3+x+4");
    }

    @Test
    void anEditedSchemaKeepsTheDataAndTheWatchesIfItCanReadThem() throws Exception {
        compile(TABLES);
        assertThatThrownBy(() -> start(new BuildFiles(List.of(temp)), false)).hasMessageContaining("--directory");
        start(files, false);
        assertThat(call("commands/Add")).contains("login|ann of acme");

        List<String> events = new CopyOnWriteArrayList<>();
        HttpClient http = HttpClient.newHttpClient();
        http.sendAsync(request("watches/Count"), BodyHandlers.ofLines())
                .thenAcceptAsync(response -> response.body().forEach(events::add));
        await().until(() -> events.toString().contains("rows: 1"));
        compile(TABLES.replace("int total", "int total, String note")
                .replace("it.id(), 1)", "it.id(), 1, \"new\")")
                .replace("/*members*/", """
                        record Ping(String id) implements Call<String> {}
                        static final Index<Row> TOTALS = ROWS.index("totals", "id", "total");""")
                .replace("/*parts*/", ".index(TOTALS).command(Ping.class, (it, state) -> \"pong\")")
                .replace("\"rows: \" + state.count(ROWS", "\"entries: \" + state.count(TOTALS"));
        assertThat(node.takeUp(files))
                .singleElement()
                .asString()
                .contains("keeps the data", "command Ping was added", "index totals was added", "after version(2)");
        await().until(() -> events.toString().contains("entries: 1"));
        assertThat(events).noneMatch(line -> line.contains("entries: 0") || line.startsWith("event: end"));
        assertThat(call("commands/Ping")).contains("pong");
        http.shutdownNow();

        compile(TABLES.replace("int total", "int count"));
        assertThat(node.takeUp(files)).singleElement().asString().contains("all data was deleted", "the field total");
        assertThat(call("queries/Count")).contains("rows: 0");
    }

    @Test
    void keptDataIsNeverDeletedAndAnUnfinishedBuildIsReportedLate() throws Exception {
        compile(TABLES);
        BuildWatch watch = new BuildWatch(files);
        Path own = Files.createDirectories(temp.resolve("node/build/own"));
        assertThat(DevNode.claim(temp.resolve("node"))).isTrue();
        assertThat(DevNode.claim(temp.resolve("node"))).as("a second process").isFalse();
        start(files, true);
        call("commands/Add");
        assertThat(own).exists();

        compile(TABLES.replace("int total", "int count"));
        assertThat(steps(watch, 10)).singleElement().asString().contains("keeps serving", "--keep", "the field total");
        compile(TABLES.replace("\"rows\"", "\"Rows\""));
        assertThat(steps(watch, 10)).singleElement().asString().contains("keeps serving", "lower-case");

        Files.delete(classes.resolve("Sum.class"));
        assertThat(steps(watch, 2 * BuildWatch.INCOMPLETE_POLLS)).isEmpty();
        compile(TABLES);
        assertThat(steps(watch, 10)).singleElement().asString().contains("serves the new build");
        Files.delete(classes.resolve("Sum.class"));
        assertThat(steps(watch, 2 * BuildWatch.COMPILING_POLLS))
                .singleElement()
                .asString()
                .contains("keeps serving", "Sum not found");
        assertThat(call("queries/Count")).contains("rows: 1");
    }

    @Test
    void anOptionalLibraryMayBeMissingAndAManifestMayNameAnother() throws Exception {
        compile("package extra; public interface Sum {}");
        compile(SOURCE.replace("return \"\" + Integer", "return text.isEmpty() ? \"\" + new Adapter() : \"\" + Integer")
                + "class Adapter implements extra.Sum {}");
        DurableFiles.deleteTree(classes.resolve("extra"));
        start(files, true);
        assertThat(add("1")).isEqualTo("1");

        Path library = Files.createDirectory(temp.resolve("lib")).resolve("rule.jar");
        Path manifest = Files.writeString(temp.resolve("manifest"), "Class-Path: lib/rule.jar\n");
        Path application = temp.resolve("sum.jar");
        jar("cf", library, "-C", classes, "Rule.class", "-C", classes, "Adapter.class");
        jar("cfm", application, manifest, "-C", classes, "Sum.class", "-C", classes, "META-INF");
        BuildFiles jars = new BuildFiles(List.of(application));
        BuildWatch watch = new BuildWatch(jars);
        node.takeUp(jars);
        assertThat(add("2")).isEqualTo("12");

        compile(SOURCE.replace("\"\" + Integer", "\"+\" + Integer"));
        jar("cf", library, "-C", classes, "Rule.class");
        assertThat(steps(watch, 10)).singleElement().asString().contains("serves the new build");
        assertThat(add("3")).isEqualTo("12+3");
    }

    private static void jar(Object... arguments) {
        String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
        assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, words))
                .isZero();
    }
}
