package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.spi.ToolProvider;

/** Compiles examples/bank for node processes. */
public final class BankJar {
    static final Path EXAMPLE = Path.of("../examples/bank/src/main");

    private BankJar() {}

    /** Makes a jar of the example, and returns the line of a node's file that names it. */
    public static String build(Path directory, String name, UnaryOperator<String> edit) throws IOException {
        Path classes = Files.createDirectory(directory.resolve(name));
        Path source = Files.writeString(
                classes.resolve("Bank.java"),
                edit.apply(Files.readString(EXAMPLE.resolve("java/com/example/bank/Bank.java"))));
        Path jar = directory.resolve(name + ".jar");
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        run("javac", "-proc:none", "-cp", classPath, "-d", classes.toString(), source.toString());
        run(
                "jar",
                "cf",
                jar.toString(),
                "-C",
                classes.toString(),
                "com",
                "-C",
                EXAMPLE.resolve("resources").toString(),
                "META-INF");
        return "applications: [" + jar + "]\n";
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
