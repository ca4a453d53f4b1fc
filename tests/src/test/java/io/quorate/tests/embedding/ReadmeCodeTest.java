package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts the Java blocks of the guides on embedding, unchanged, into a program that declares the variables they use. The program
 * is compiled with the README's {@code Tally} and run in its own JVM. {@code ReadmeTest} runs the README's own main method.
 */
@Tag("integration")
class ReadmeCodeTest {
    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\\n(.*?)```", Pattern.DOTALL);

    private static final String PROGRAM = """
            import io.quorate.server.*;
            import io.quorate.statemachine.app.*;
            import io.quorate.statemachine.client.*;
            import io.quorate.statemachine.kv.*;
            import io.quorate.statemachine.kv.client.*;
            import io.quorate.statemachine.node.*;
            import io.quorate.statemachine.own.*;
            import io.quorate.statemachine.raft.*;
            import io.quorate.statemachine.raft.sync.*;
            import io.quorate.statemachine.rocksdb.*;
            import io.quorate.statemachine.subscribe.*;
            import io.quorate.tables.TableClient;
            import io.quorate.tables.codec.TupleReader;
            import io.quorate.tests.kit.*;
            import io.quorate.topology.*;
            import io.quorate.wal.log.*;
            import io.quorate.wal.slot.*;
            import java.io.*;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.function.Predicate;
            import org.apache.ratis.client.RaftClient;
            import org.apache.ratis.conf.*;
            import org.apache.ratis.grpc.GrpcConfigKeys;
            import org.apache.ratis.protocol.*;
            import org.apache.ratis.server.*;
            import org.apache.ratis.server.storage.RaftStorage;
            import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
            import org.junit.jupiter.api.Test;
            import org.slf4j.*;

            public class Program {
                static final Logger log = LoggerFactory.getLogger("readme");

                // ---- Test your apply function
                KIT

                static COUNTER

                abstract static class Hooks implements StatefulApplication, OwnState {
                    final Map<Bytes, Long> leases = new TreeMap<>();
                    HOOKS
                }

                static void subscribe(ClusterAdmin admin, java.util.function.BooleanSupplier running) {
                    SUBSCRIPTION
                }

                static void keysAndValues(QuorateClient client) {
                    // ---- Keys and values
                    KV
                    System.out.println("apple is " + kv.get(Bytes.utf8("apple")).orElseThrow().value().utf8());
                }

                static RaftServer server(RaftPeerId peerId, RaftGroup group, RaftProperties properties) throws Exception {
                    // ---- The state machine alone
                    DOOR
                    return server;
                }

                public static void main(String[] args) throws Exception {
                    new Program().tallyIsFitForReplication();
                    ApplicationCheck.of(Counter::new, random -> Bytes.utf8("x")).queries(random -> Bytes.EMPTY)
                            .histories(5, 20).otherJvms(0).check();
                    System.out.println("the kit passed it");
                    host(args[0]);
                    door(args[1]);
                    configured(args[2], args[2], args[6], Path.of("configured"), Optional.empty());
                    threeNodes(args[3], args[4], args[5]);
                }

                static void configured(String advertisedAddress, String listenAddress, String httpAddress, Path dataDirectory,
                        Optional<TlsFiles> tls) throws Exception {
                    CONFIGURED
                    try (node; ClusterAdmin admin = ClusterAdmin.of(advertisedAddress)) {
                        admin.init(1);
                        admin.typed().createShard(new ShardId("fruit"), "tally", List.of(), 1);
                        System.out.println("a configured node counts " + count(advertisedAddress));
                    }
                    SERVER
                    try (server) {
                        System.out.println("a server counts " + count(advertisedAddress));
                    }
                }

                static QuorateNode start(String name, String address, List<String> peers) throws Exception {
                    Path dataDirectory = Path.of(name).toAbsolutePath();
                    START
                    return node;
                }

                static void threeNodes(String address1, String address2, String address3) throws Exception {
                    try (QuorateNode e1 = start("e1", address1, List.of(address1, address2, address3));
                            QuorateNode e2 = start("e2", address2, List.of(address1, address2, address3));
                            QuorateNode e3 = start("e3", address3, List.of(address1, address2, address3))) {
                        e1.awaitFormed(Duration.ofMinutes(2));
                        System.out.println("three nodes count " + count(address1, address2, address3));
                    }
                }

                static String count(String... seeds) {
                    try (QuorateClient client =
                            QuorateClient.create(ClientConfig.of(seeds).withTimeout(Duration.ofSeconds(60)))) {
                        TableClient fruit = TableClient.of(Tally.SCHEMA, client.shard(new ShardId("fruit")));
                        fruit.call(new Tally.Add("apples", 1));
                        return fruit.call(new Tally.Total("apples")).toString();
                    }
                }

                static void host(String address) throws Exception {
                    try (QuorateNode node = QuorateNode.lan("n1", address, Path.of("n1"));
                            ClusterAdmin admin = ClusterAdmin.of(address);
                            QuorateClient client =
                                    QuorateClient.create(ClientConfig.of(address).withTimeout(Duration.ofSeconds(60)))) {
                        admin.init(1);
                        admin.typed().createShard(new ShardId("orders"), "kv", List.of(), 1);
                        admin.typed().changeSlot(new ShardId("orders"), SlotCommand.of(SlotCommand.Operation.CREATE, "billing"));
                        keysAndValues(client);
                        Iterator<Boolean> once = List.of(true, false).iterator();
                        subscribe(admin, once::next);
                    }
                }

                static void door(String address) throws Exception {
                    RaftPeer peer = RaftPeer.newBuilder().setId("r1").setAddress(address).build();
                    RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(UUID.randomUUID()), peer);
                    RaftProperties properties = new RaftProperties();
                    RaftServerConfigKeys.setStorageDir(properties, List.of(Path.of("raft").toFile()));
                    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(address.split(":")[1]));
                    try (RaftServer server = server(peer.getId(), group, properties)) {
                        server.start();
                        try (RaftClient client = RaftClient.newBuilder()
                                .setProperties(new RaftProperties()).setRaftGroup(group).build()) {
                            byte[] command = Tally.SCHEMA.encode(new Tally.Add("apples", 1)).toArray();
                            QuorateStateMachine.Answer answer = QuorateStateMachine.Answer.decode(
                                    client.io().send(Message.valueOf(ByteString.copyFrom(command))).getMessage());
                            TupleReader count = new TupleReader(answer.value());
                            System.out.println(count.string() + ": " + count.integer() + " at lsn " + answer.lsn().value());
                        }
                    }
                }
            }
            """;

    @TempDir
    private Path directory;

    /** The Java blocks of a page. */
    private static List<String> blocks(String page) throws IOException {
        List<String> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(Files.readString(Path.of("..", page)));
        while (block.find()) {
            if (block.group(1).equals("java")) {
                blocks.add(block.group(2));
            }
        }
        return blocks;
    }

    @Test
    void everyBlockOfJavaIsCompiledAndRunAsItStands() throws Exception {
        List<String> application = blocks("docs/application.md");
        List<String> client = blocks("docs/client.md");
        List<String> hosting = blocks("docs/hosting.md");
        String kit = takeBlock(blocks("docs/testing.md"), "Tally::new");
        String start = takeBlock(hosting, ".bootstrap(");
        takeBlock(hosting, "module tally"); // ReadmeProgramTest runs it, because it needs the jars.
        String hooks = String.join("", application) + takeBlock(blocks("docs/own-state.md"), " trim(");
        assertThat(application).as("validating a command, migrating").hasSize(2);
        assertThat(client).as("keys and values").hasSize(1);
        assertThat(hosting)
                .as("a configured node, a server, the state machine alone")
                .hasSize(3);

        Path host = Files.writeString(
                directory.resolve("Tally.java"), blocks("README.md").get(0));
        Path program = Files.writeString(
                directory.resolve("Program.java"),
                imports(kit)
                        + PROGRAM.replace("CONFIGURED\n", hosting.get(0))
                                .replace("SERVER\n", hosting.get(1))
                                .replace("HOOKS\n", hooks)
                                .replace("KV\n", client.get(0))
                                .replace("DOOR\n", hosting.get(2))
                                .replace("KIT\n", withoutImports(kit))
                                .replace(
                                        "COUNTER\n", blocks("docs/own-state.md").get(0))
                                .replace(
                                        "SUBSCRIPTION\n",
                                        blocks("docs/slots.md").get(0))
                                .replace("START\n", start));
        compile(host, program);
        String[] addresses =
                FreePorts.pick(7).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
        assertThat(run("Program", addresses))
                .contains(
                        "the kit passed it",
                        "apple is 4",
                        "order at ",
                        "apples: 1 at lsn 1",
                        "a configured node counts 1",
                        "a server counts 2",
                        "three nodes count 1");
    }

    private static String takeBlock(List<String> blocks, String text) {
        String block = blocks.stream().filter(it -> it.contains(text)).findAny().orElseThrow();
        blocks.remove(block);
        return block;
    }

    private static String imports(String block) {
        return block.lines().filter(line -> line.startsWith("import ")).collect(Collectors.joining("\n", "", "\n"));
    }

    private static String withoutImports(String block) {
        return block.lines().filter(line -> !line.startsWith("import ")).collect(Collectors.joining("\n", "", "\n"));
    }

    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    private void compile(Path... sources) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath(), "-d", directory.toString()));
        for (Path source : sources) {
            arguments.add(source.toString());
        }
        ByteArrayOutputStream problems = new ByteArrayOutputStream();
        int compiled =
                ToolProvider.getSystemJavaCompiler().run(null, problems, problems, arguments.toArray(String[]::new));
        assertThat(compiled).as(problems.toString(StandardCharsets.UTF_8)).isZero();
    }

    private String run(String main, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath() + File.pathSeparator + directory,
                main));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("ended").isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
