package io.quorate.cli.command.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.StandardOutput;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys, values and entries on their way from arguments to a shard, and from there to a pipe or a terminal. */
@Tag("integration")
class UserTextTest {
    private static final String RED = "\033[31m";

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    @BeforeAll
    static void startNode() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.start(1);
        piped("init");
        piped("shards", "create", "s");
    }

    @AfterAll
    static void stopNode() throws IOException {
        nodes.close();
    }

    private static String[] withServer(String... args) {
        return Stream.concat(Stream.of("--server", nodes.address(1), "--timeout", "60s"), Stream.of(args))
                .toArray(String[]::new);
    }

    /** Standard output of a command that must succeed. */
    private static byte[] output(boolean terminal, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        PrintStream before = System.out;
        System.setOut(new PrintStream(out));
        try {
            int status = Main.commandLine(new StandardOutput(System.out, terminal), new PrintWriter(err))
                    .execute(withServer(args));
            assertThat(status).as(err.toString()).isZero();
        } finally {
            System.setOut(before);
        }
        return out.toByteArray();
    }

    private static String piped(String... args) {
        return new String(output(false, args), UTF_8);
    }

    private static String shown(String... args) {
        return new String(output(true, args), UTF_8);
    }

    /** Runs a JVM of its own in the C locale. The shell passes the arguments, so they do not depend on this JVM's locale. */
    private static CommandRun inCLocale(String arguments) throws Exception {
        Path script = Files.writeString(
                directory.resolve("run.sh"),
                "exec \"$1\" -Xmx48m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp \"$2\" " + Main.class.getName() + " "
                        + arguments + " --timeout 60s --server " + nodes.address(1));
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        script.toString(),
                        System.getProperty("java.home") + "/bin/java",
                        System.getProperty("java.class.path"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new CommandRun(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    void argumentsAndOutputAreUtf8WithoutALocale() throws Exception {
        piped("kv", "put", "s", "ключ", "grün");
        assertThat(inCLocale("kv get s ключ --json").out()).startsWith("{\"key\":\"ключ\",\"value\":\"grün\"");
        CommandRun binary = inCLocale("kv put s \"$(printf 'ä\\377')\" v");
        assertThat(binary.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(binary.err()).contains("argument 4 is not UTF-8: 'ä\\xff'");
    }

    @Test
    void aWordThatBeginsWithAnAtSignOrFollowsTwoDashesIsData() throws IOException {
        Path file = Files.writeString(directory.resolve("team"), "content");
        for (String value : List.of("@" + file, "@@x", "--json")) {
            piped("kv", "put", "s", "--", "at", value);
            assertThat(piped("kv", "get", "s", "at")).isEqualTo(value + "\n");
        }
        assertThat(CommandRun.of(withServer("kv", "get", "s", "--", "--json")).err())
                .contains("no key '--json'");
    }

    @Test
    void aValueIsExactInAPipeAndEscapedOnATerminal() {
        String value = RED + "a\\b\r\nc";
        piped("kv", "put", "s", "colour", value);
        assertThat(piped("kv", "get", "s", "colour")).isEqualTo(value + "\n");
        assertThat(shown("kv", "get", "s", "colour")).isEqualTo("\\x1b[31ma\\b\\x0d\nc\n");
    }

    @Test
    void aKeyCannotForgeARowOfAScan() {
        piped("kv", "put", "s", "row\tone\nrow2", RED);
        assertThat(piped("kv", "scan", "s", "--prefix", "row"))
                .isEqualTo("row\\x09one\\x0arow2\t\\x1b[31m\n(1 entry)\n");
    }

    @Test
    void errorsEscapeTheTextThatTheyQuote() {
        piped("kv", "put", "s", "cas", RED + "\n");
        assertThat(CommandRun.of(withServer("kv", "cas", "s", "cas", "--expect", "x", "--remove"))
                        .err())
                .isEqualTo("quorate: the value of 'cas' is '\\x1b[31m\\x0a'\n");
        assertThat(CommandRun.of(withServer("kv", "get", "s", RED)).err()).contains("no key '\\x1b[31m'");
        assertThat(CommandRun.of("node", "--config", RED).err()).contains("there is no file \\x1b[31m");
        assertThat(CommandRun.of("--json", "x" + (char) 0x9b).out()).contains("x\\u009b");
    }

    @Test
    void binaryKeysAndValuesTakeAnEncoding() {
        piped("kv", "put", "s", "ff00", "/gA=", "--key-encoding", "hex", "--value-encoding", "base64");
        assertThat(output(false, "kv", "get", "s", "/wA=", "--key-encoding", "base64"))
                .isEqualTo(HexFormat.of().parseHex("fe000a"));
        piped("kv cas s ff00 --expect fe00 --set 80 --key-encoding hex --value-encoding hex".split(" "));
        assertThat(piped("kv scan s --prefix ff --key-encoding hex --value-encoding hex".split(" ")))
                .startsWith("ff00\t80\n");
        assertThat(piped("kv get s ff00 --key-encoding hex --value-encoding base64".split(" ")))
                .isEqualTo("gA==\n");
    }

    @Test
    void aKeyThatIsNotInItsEncodingOrIsTooLongIsAUsageError() {
        CommandRun odd = CommandRun.of(withServer("kv", "delete", "s", "abc", "--key-encoding", "hex"));
        assertThat(odd.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(odd.err()).contains("KEY is not hex");
        CommandRun large = CommandRun.of(withServer("kv", "get", "s", "k".repeat(70_000)));
        assertThat(large.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(large.err()).contains("70000 bytes", "65535");
    }

    @Test
    void entriesOfALogAreExactInAPipeAndEscapedOnATerminal() throws IOException {
        piped("shards", "create", "events", "--application", "log");
        Path input = Files.writeString(directory.resolve("events"), RED + "\n");
        piped("log", "append", "events", "--input", input.toString());
        assertThat(piped("log", "tail", "events")).isEqualTo(RED + "\n");
        assertThat(shown("log", "tail", "events")).isEqualTo("\\x1b[31m\n");
        assertThat(piped("log", "tail", "events", "--encoding", "hex")).isEqualTo("1b5b33316d\n");
        assertThat(piped("log", "tail", "events", "--audit"))
                .matches("\\d+\t~20\\S+Z\tunnamed\tapplied\t\\\\x1b\\[31m\n");
    }

    @Test
    void onlyATerminalGetsAuditLinesWithoutAsking() {
        piped("shards", "create", "trail");
        piped("kv", "put", "trail", "k", "v");

        assertThat(piped("log", "tail", "trail")).isEqualTo("put k v\n");
        assertThat(shown("log", "tail", "trail"))
                .matches("\\d+\t~20\\S+Z\tunnamed\tapplied\tput k v\n")
                .isEqualTo(piped("log", "tail", "trail", "--audit"));
    }

    @Test
    void aScanLargerThanTheHeapIsPrintedWhole() throws Exception {
        try (QuorateClient client = QuorateClient.of(nodes.address(1))) {
            KvClient kv = KvClient.of(client.shard(new ShardId("s")));
            for (int i = 0; i < 100; i++) {
                kv.put(Bytes.utf8("large" + i), Bytes.utf8("v".repeat(500_000)));
            }
        }
        CommandRun scan = inCLocale("kv scan s --prefix large --json");
        assertThat(scan.status()).as(scan.err()).isZero();
        assertThat(LocalCluster.ONE_OBJECT.readTree(scan.out()).path("entries").size())
                .isEqualTo(100);
    }
}
