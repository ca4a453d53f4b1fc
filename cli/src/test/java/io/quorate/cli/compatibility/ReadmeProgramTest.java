package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.manual.ManualPage;
import io.quorate.cli.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's program with the manual's commands, on the jars that {@code mvn package} has made. */
@Tag("release")
class ReadmeProgramTest {
    private static final ManualPage README = ManualPage.of("README.md");
    private static final ManualPage HOSTING = ManualPage.of("docs/hosting.md");
    private static final String EMBED = "## Write a service";
    private static final String MODULE_PATH = "### The module path";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private Path dependencies;
    private String program;

    /** Lays the jars out as {@code copy-dependencies} does. */
    @BeforeEach
    void createProject() throws IOException {
        dependencies = Files.createDirectories(directory.resolve("target/dependency"));
        for (String module : List.of("topology", "wal")) {
            addJar(module, module);
        }
        for (String module : List.of("client", "tables", "store", "shard", "raft", "cluster")) {
            addJar("state-machine/" + module, module);
        }
        addJar("state-machine/node", "state-machine");
        for (String entry : Build.current().classPath().split(File.pathSeparator)) {
            if (entry.matches(
                    ".*/(ratis-|rocksdbjni|slf4j-api|metrics-core|jackson-|zstd-|lz4-|opentelemetry-(api|context|common)-)[^/]*\\.jar")) {
                link(Path.of(entry));
            }
        }
        program = README.blocks(EMBED, "java")
                .get(0)
                .replace(":7011", ":" + FreePorts.pick(1).get(0));
    }

    @Test
    void itRunsWithoutAWarningOfTheJvm() throws Exception {
        Files.writeString(directory.resolve("Tally.java"), program);
        String command = README.blocks(EMBED, "sh").get(0).replaceFirst("mvn .*\n", "");

        run("javac -cp 'target/dependency/*' -d target/classes Tally.java");

        assertThat(run(command)).contains("apples: 1").doesNotContain("WARNING", "VM warning");
        assertThat(run(command)).contains("apples: 2").doesNotContain("WARNING", "VM warning");
    }

    @Test
    void itRunsOnTheModulePath() throws Exception {
        Files.writeString(directory.resolve("Tally.java"), "package com.example;\n" + program);
        Files.writeString(
                directory.resolve("module-info.java"),
                HOSTING.blocks(MODULE_PATH, "java").get(0));
        String command = HOSTING.blocks(MODULE_PATH, "sh").get(0);

        run(command.replaceFirst("--add-modules .*", "-d target/classes *.java").replace("java -p", "javac -p"));

        assertThat(run(command)).contains("apples: 1");
        assertThat(run(command)).contains("apples: 2");
    }

    private void addJar(String module, String name) throws IOException {
        String version = UserProject.inParentPom("<quorate.release>");
        Path jar = Path.of("..", module, "target", "quorate-" + name + "-" + version + ".jar");
        assertThat(jar).as("a jar of 'mvn package'").isRegularFile();
        link(jar);
    }

    private void link(Path jar) throws IOException {
        Files.createSymbolicLink(dependencies.resolve(jar.getFileName()), jar.toAbsolutePath());
    }

    private String run(String script) throws IOException, InterruptedException {
        String path = Path.of(System.getProperty("java.home"), "bin") + File.pathSeparator + System.getenv("PATH");
        return new Tools(directory, Map.of("PATH", path)).run("bash", "-ec", script);
    }
}
