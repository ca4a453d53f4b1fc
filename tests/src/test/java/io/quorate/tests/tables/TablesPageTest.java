package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Holds the pages on tables to their examples. A Java block with an output runs against the example, and any other is an excerpt of it. */
class TablesPageTest {
    private static final Pattern CODE_AND_OUTPUT = Pattern.compile("```java\\n([^`]*)```(?:\\s*```text\\n([^`]*)```)?");

    private static final String PROGRAM = """
            package com.example.%1$s;

            import com.example.%1$s.%2$s.*;
            import io.quorate.tables.*;
            import io.quorate.tests.kit.*;
            import java.time.*;
            import java.util.*;

            public class Program {
                public static void run(java.io.PrintStream out) {
                    %3$s
                    shard.close();
                }
            }
            """;

    /** The schema with renames and drops, which {@link RenameAndDropTest} runs. */
    private static final Path RENAMES = Path.of("src/test/java/io/quorate/tests/tables/Shop.java");

    enum Page {
        TABLES("tables.md", "orders", "Orders"),
        OUTBOXES("outboxes.md", "orders", "Orders"),
        MESSAGES("messages.md", "bank", "Bank");

        private final Path text;
        private final String project;
        private final String type;

        Page(String file, String project, String type) {
            this.text = Path.of("../docs", file);
            this.project = project;
            this.type = type;
        }

        Path example() {
            return Path.of("../examples", project, "src/main/java/com/example", project, type + ".java");
        }
    }

    @TempDir
    private Path directory;

    private static List<MatchResult> blocks(Page page, boolean withOutput) throws IOException {
        List<MatchResult> blocks = CODE_AND_OUTPUT
                .matcher(Files.readString(page.text))
                .results()
                .filter(block -> (block.group(2) != null) == withOutput)
                .toList();
        assertThat(blocks).isNotEmpty();
        return blocks;
    }

    @ParameterizedTest
    @EnumSource
    void eachParagraphOfAnExcerptIsInTheExample(Page page) throws IOException {
        String example = Files.readString(page.example()) + Files.readString(RENAMES);
        for (MatchResult block : blocks(page, false)) {
            assertThat(example).containsIgnoringWhitespaces(block.group(1).split("\n\n"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCallsPrintWhatThePageShows(Page page) throws Exception {
        List<MatchResult> blocks = blocks(page, true);
        compile(
                page,
                PROGRAM.formatted(page.project, page.type, joined(blocks, 1).replace("System.out", "out")));

        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            loader.loadClass("com.example." + page.project + ".Program")
                    .getMethod("run", PrintStream.class)
                    .invoke(null, new PrintStream(printed, true, StandardCharsets.UTF_8));
        }

        assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualTo(joined(blocks, 2));
    }

    private static String joined(List<MatchResult> blocks, int group) {
        return blocks.stream().map(block -> block.group(group)).collect(Collectors.joining());
    }

    private void compile(Page page, String program) throws IOException {
        Path source = Files.writeString(directory.resolve("Program.java"), program);
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String[] arguments = {
            "-proc:none",
            "-cp",
            classPath,
            "-d",
            directory.toString(),
            page.example().toString(),
            source.toString()
        };
        ByteArrayOutputStream problems = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, problems, problems, arguments);
        assertThat(status).as(problems.toString(StandardCharsets.UTF_8)).isZero();
    }
}
