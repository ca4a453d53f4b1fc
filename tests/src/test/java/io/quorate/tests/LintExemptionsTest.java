package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checkstyle skips the released files by name, so that they may move. No other file may escape it that way. */
class LintExemptionsTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void theListOfExemptNamesNeverChanges() throws IOException {
        assertThat(exemptNames()).hasSize(1399);
        assertThat(exemptNames().hashCode()).isEqualTo(342034155);
    }

    @Test
    void noNewFileTakesAnExemptName() throws IOException {
        List<String> exempt = exemptNames();
        List<String> present = sourceNames();
        assertThat(present).contains("LintExemptionsTest");
        assertThat(exempt.stream()
                        .distinct()
                        .filter(name -> Collections.frequency(present, name) > Collections.frequency(exempt, name)))
                .as("names of released files that a new file has too; Checkstyle would skip it, so choose another name")
                .isEmpty();
    }

    private static List<String> exemptNames() throws IOException {
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(ROOT.resolve("config/checkstyle/released.properties"))) {
            properties.load(in);
        }
        return List.of(properties.getProperty("released").split("\\|"));
    }

    private static List<String> sourceNames() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> modules = Modules.of(ROOT)) {
            for (Path sources : modules.map(module -> module.resolve("src"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".java"))
                            .forEach(name -> names.add(name.substring(0, name.lastIndexOf('.'))));
                }
            }
        }
        return names;
    }
}
