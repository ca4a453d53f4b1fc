package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdminErrorTest {
    private static final Pattern NAME = Pattern.compile("new AdminException\\([^,;\"]*\"([A-Z_]+)\"");

    /** Checkstyle keeps such strings out of all other files. */
    @Test
    void everyNameThatTheFilesOfTheFirstReleaseSpellOutIsDeclared() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> modules = Modules.of(Path.of(".."))) {
            for (Path sources : modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        NAME.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group(1)));
                    }
                }
            }
        }
        assertThat(names)
                .contains("FOUNDED")
                .allSatisfy(name -> assertThat(AdminError.named(name)).hasToString(name));
    }

    @Test
    void theErrorOfALaterReleaseKeepsItsNameAndIsNotRetried() {
        AdminException failure = new AdminException("FROM_THE_FUTURE", "a message");

        assertThat(failure.kind()).isEqualTo(AdminError.OTHER);
        assertThat(failure.kind().mayPass()).isFalse();
        assertThat(failure.error()).isEqualTo("FROM_THE_FUTURE");
    }
}
