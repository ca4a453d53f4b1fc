package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Numbering;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/testing.md and docs/sharding.md that need no node, and the tutorial's service on a restored log. */
class AuthorGuidesTest {
    private static final String LOCKS = "../examples/locks/src/main/java/com/example/locks/Locks.java";
    private static final String PROGRAM = """
            package com.example.locks;

            import com.example.locks.Locks.*;
            import io.quorate.statemachine.app.*;
            import io.quorate.tables.*;
            import io.quorate.tests.kit.*;
            import io.quorate.wal.log.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.atomic.LongAdder;
            import java.util.function.Predicate;

            public class Program {
                public static void unitTest(java.io.PrintStream out) {
                    %s
                }

                public static long acquire(ShardDriver shard) {
                    TableClient locks = TableClient.of(Locks.SCHEMA, shard::append, shard::query);
                    return locks.call(new Acquire("printer", "ann", 60)).token();
                }

                public static class Paths implements Application {
                    public String name() { return "paths"; }

                    public ApplyResult apply(LogEntry entry, StateTransaction state) {
                        state.put(entry.payload(), Bytes.EMPTY);
                        return ApplyResult.OK;
                    }

                    public Bytes query(Bytes query, StateView view) {
                        LongAdder count = new LongAdder();
                        %s
                        return Bytes.utf8(count.toString());
                    }

                    %s
                }
            }
            """;

    private static URLClassLoader loader;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        String program = PROGRAM.formatted(
                block("testing.md", "java", "Locks::new").replace("System.out", "out"),
                block("sharding.md", "java", "view.owns("),
                block("sharding.md", "java", " trim("));
        Path source = Files.writeString(directory.resolve("Program.java"), program);
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String[] arguments = {"-proc:none", "-cp", classPath, "-d", directory.toString(), LOCKS, source.toString()};
        ByteArrayOutputStream problems = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, problems, problems, arguments);
        assertThat(status).as(problems.toString(StandardCharsets.UTF_8)).isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, AuthorGuidesTest.class.getClassLoader());
    }

    @AfterAll
    static void close() throws IOException {
        loader.close();
    }

    @Test
    void theUnitTestPrintsWhatThePageShows() throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        load("Program")
                .getMethod("unitTest", PrintStream.class)
                .invoke(null, new PrintStream(printed, true, StandardCharsets.UTF_8));

        assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualTo(block("testing.md", "text", "Lease["));
    }

    @Test
    void eachHalfCountsOnlyItsOwnPathsAndTrimsTheOthersInSeveralSteps() {
        List<Bytes> paths =
                IntStream.range(100, 350).mapToObj(i -> Bytes.utf8("/" + i)).toList();
        try (ShardDriver shard = ShardDriver.of(application("Program$Paths"))) {
            paths.forEach(shard::apply);
            shard.deferTrims();
            List<ShardDriver> halves = shard.splitAt("/220");

            assertThat(halves).extracting(half -> half.query("count")).containsExactly("120", "130");
            halves.forEach(ShardDriver::finishTrim);
            assertThat(halves.get(0).state().keySet()).containsExactlyElementsOf(paths.subList(0, 120));
            assertThat(halves.get(1).state().keySet()).containsExactlyElementsOf(paths.subList(120, 250));
        }
    }

    @Test
    void aGrantAfterARestoreHasAHigherTokenThanOneThatWasLost() throws Exception {
        Numbering restored =
                Numbering.FIRST.begin(Lsn.ZERO, Numbering.Stamp.at(Instant.parse("2030-01-01T00:00:00Z"), true));

        assertThat(firstToken(restored)).isGreaterThan(firstToken(Numbering.FIRST));
    }

    private static long firstToken(Numbering numbering) throws ReflectiveOperationException {
        try (ShardDriver shard =
                ShardDriver.of(() -> new Renumbered(application("Locks").get(), numbering))) {
            return (Long)
                    load("Program").getMethod("acquire", ShardDriver.class).invoke(null, shard);
        }
    }

    /** Gives an application the revisions of another timeline, because the driver cannot restore a shard. */
    private record Renumbered(Application application, Numbering numbering) implements Application {
        @Override
        public String name() {
            return application.name();
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            InvocationHandler handler =
                    (proxy, method, arguments) -> method.getName().equals("revisionOf")
                            ? numbering.revisionOf(entry.lsn())
                            : method.invoke(state, arguments);
            return application.apply(entry, (StateTransaction)
                    Proxy.newProxyInstance(loader, new Class<?>[] {StateTransaction.class}, handler));
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return application.query(query, view);
        }
    }

    private static Supplier<Application> application(String name) {
        return () -> {
            try {
                return (Application) load(name).getConstructor().newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot create " + name, e);
            }
        };
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return loader.loadClass("com.example.locks." + name);
    }

    private static String block(String page, String language, String text) throws IOException {
        return Pattern.compile("```" + language + "\\n([^`]*)```")
                .matcher(Files.readString(Path.of("..", "docs", page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }
}
