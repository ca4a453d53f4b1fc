package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a running node one build after another. TutorialTest does so with tables, through the command. */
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
                record Add(String id) implements Call<Row> {}
                static final Table<Key, Row> ROWS = Table.of("rows", Key.class, Row.class);
                public Sum() {
                    super(Schema.builder("sum", Call.class).table(ROWS)
                            .command(Add.class, (it, state) -> state.put(ROWS, new Row(it.id(), 1))).version(2).build());
                }
            }
            """;

    @TempDir
    private Path temp;

    private Path classes;
    private BuildFiles files;
    private DevNode node;
    private String server;

    @BeforeEach
    void createProject() throws IOException {
        classes = temp.resolve("target classes");
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve("io.quorate.statemachine.app.Application"), "Sum");
        files = new BuildFiles(List.of(classes));
        List<Integer> ports = FreePorts.pick(2);
        node = new DevNode(Files.createDirectory(temp.resolve("node")), ports.get(0), ports.get(1), Consensus.RAFT);
        server = "127.0.0.1:" + ports.get(0);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private void compile(String source) throws IOException {
        String file = Files.writeString(temp.resolve("Sum.java"), source).toString();
        String path = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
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

    private void assertRefused(BuildFiles build, String... reasons) {
        assertThatThrownBy(() -> node.takeUp(build))
                .isInstanceOf(UnusableBuildException.class)
                .hasMessageContainingAll(reasons);
    }

    @Test
    void anEditedHandlerAppliesOnlyToLaterCommandsAndABadBuildChangesNothing() throws Exception {
        compile(SOURCE);
        assertThat(node.start(files).routes().get(0).shards()).containsExactly("sum-1", "sum-2");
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
        assertRefused(files, "needs the application 'sum'");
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
    void anIncompatibleSchemaIsExplained() throws Exception {
        compile(TABLES);
        assertThatThrownBy(() -> node.start(new BuildFiles(List.of(temp)))).hasMessageContaining("--directory");
        node.start(files);
        assertThat(CommandRun.of(("tables call sum Add {\"id\":\"a\"} --server " + server).split(" "))
                        .status())
                .isZero();
        compile(TABLES.replace("int total", "int count"));
        assertRefused(files, "the field total");
        try (ClusterAdmin admin = ClusterAdmin.of(server)) {
            assertThat(admin.problems(SHARD)).isEmpty();
        }
    }
}
