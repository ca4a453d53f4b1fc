package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.ManualShell;
import io.quorate.cli.manual.ManualPage;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.cluster.status.BuildInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's program, the three nodes to which it links, and their TLS variant from docs/SECURITY.md. */
public class ReadmeTest {
    public static final ManualPage GUIDE = ManualPage.of("docs/replication-ha-guide.md");
    private static final ManualPage README = ManualPage.of("README.md");

    @TempDir
    private Path directory;

    /** Runs a block that writes the node files and starts n1, starts n2 and n3, and runs a block that stores and reads a value. */
    static void startThreeNodes(ManualShell shell, List<String> blocks) throws IOException, InterruptedException {
        assertThat(blocks).hasSize(2);
        shell.run(blocks.get(0));
        shell.start("n2", "n3");
        assertThat(shell.follow(GUIDE, blocks.get(1))).anyMatch(run -> run.out().equals("3" + System.lineSeparator()));
    }

    @Test
    void aClusterOfYourOwnIsMadeAsItSays() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/q")) {
            startThreeNodes(shell, GUIDE.blocks("## Start three nodes", "sh"));
        }
    }

    @Test
    void aClusterWithMutualTlsIsMadeAsItSays() throws Exception {

        List<String> blocks = ManualPage.of("docs/SECURITY.md").blocks("sh").stream()
                .dropWhile(block -> !block.contains("certs init"))
                .limit(2)
                .toList();
        try (ManualShell shell = new ManualShell(directory, "/tmp/qs")) {
            startThreeNodes(shell, blocks);
        }
    }

    @Test
    void theEmbeddedHostIsCompiledAndRunAsItStands() throws Exception {
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        String program = README.blocks("## Write a service", "java")
                .get(0)
                .replace("127.0.0.1:7011", address)
                .replace("data/e1", directory.resolve("e1").toString());
        Path source = Files.writeString(directory.resolve("Tally.java"), program);
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        ByteArrayOutputStream problems = new ByteArrayOutputStream();
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        problems,
                        problems,
                        "-proc:none",
                        "-cp",
                        classPath,
                        "-d",
                        directory.toString(),
                        source.toString());
        assertThat(compiled).as(problems.toString(StandardCharsets.UTF_8)).isZero();
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            loader.loadClass("Tally").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(before);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("apples: 1");
    }

    @Test
    @Tag("release")
    void aNodeLoadsTheServiceAndAnswersCurl() throws Exception {
        Files.writeString(directory.resolve("Tally.java"), README.blocks("java").get(0));
        String block = README.blocks("## Write a service", "sh").get(1);
        String script = """
                cd '%s'
                export CLASSPATH='%s' QUORATE_SERVER=127.0.0.1:7001 PATH="$PWD:%s/bin:$PATH"
                printf '#!/bin/sh\\nexec java -XX:TieredStopAtLevel=1 %s "$@"' > quorate && chmod +x quorate
                trap 'kill $(jobs -p); wait' EXIT
                javac -proc:none -d target/classes Tally.java
                """.formatted(
                        directory,
                        System.getProperty("java.class.path"),
                        System.getProperty("java.home"),
                        Main.class.getName());

        try (ManualShell shell = new ManualShell(directory, "/tmp/q")) {
            README.outputOf(block).orElseThrow().assertIsIn(shell.script(script + block));
        }
    }

    @Test
    void measuredNumbersAreThoseOfTheDocumentOnPerformance() throws Exception {
        String section = README.section("## Performance");
        List<String> figures = Pattern.compile("\\d[\\d,.]*( ms)?")
                .matcher(section.substring(section.indexOf("| load |")))
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(figures)
                .isNotEmpty()
                .allMatch(ManualPage.of("docs/performance.md").text()::contains);
    }

    @Test
    void theCoordinatesAreThoseOfThePoms() throws Exception {
        assertCoordinates(README.blocks("## Write a service", "xml").get(0), "state-machine/node", "state-machine");
        assertCoordinates(README.blocks("## Write a service", "xml").get(0), "state-machine/tables", "tables");
        assertCoordinates(ManualPage.of("docs/testing.md").blocks("xml").get(0), "tests/kit", "tests");
    }

    private static void assertCoordinates(String coordinates, String module, String name) throws IOException {
        String pom = Files.readString(Path.of("..", module, "pom.xml"));

        String artifact = "<artifactId>quorate-" + name + "</artifactId>";
        assertThat(coordinates)
                .contains("<groupId>io.quorate</groupId>", artifact)
                .contains("<version>" + BuildInfo.CURRENT.release() + "</version>");
        assertThat(pom).contains(artifact);
    }
}
