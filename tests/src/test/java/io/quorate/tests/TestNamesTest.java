package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Surefire passes over a class with another name, without a word. */
class TestNamesTest {
    private static final Pattern TAKEN = Pattern.compile("Test.*\\.java|.*(Test|Tests|TestCase)\\.java");
    private static final Pattern HAS_TESTS = Pattern.compile(
            "^ *@(Test|Property|Example|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest)\\b",
            Pattern.MULTILINE);
    /** Suites that others extend, and run. */
    private static final Pattern INHERITED =
            Pattern.compile("^(public )?(abstract class|interface) ", Pattern.MULTILINE);

    @Test
    void everyClassWithTestsHasANameThatSurefireTakes() throws IOException {
        try (Stream<Path> modules = Modules.of(Path.of(".."))) {
            List<Path> tests = modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .flatMap(TestNamesTest::withTests)
                    .toList();
            assertThat(tests).hasSizeGreaterThan(100);
            assertThat(tests)
                    .allMatch(
                            file -> TAKEN.matcher(file.getFileName().toString()).matches());
        }
    }

    private static Stream<Path> withTests(Path tree) {
        try (Stream<Path> files = Files.walk(tree)) {
            return files
                    .filter(file -> file.toString().endsWith(".java"))
                    .filter(TestNamesTest::hasTests)
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasTests(Path file) {
        try {
            String text = Files.readString(file);
            return HAS_TESTS.matcher(text).find() && !INHERITED.matcher(text).find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
