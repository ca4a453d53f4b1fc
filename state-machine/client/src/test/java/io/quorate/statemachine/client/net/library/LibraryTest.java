package io.quorate.statemachine.client.net.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LibraryTest {
    @Test
    void theLibrariesOfThisBuildAreAccepted() {
        assertThat(Library.values())
                .allSatisfy(library -> assertThat(library.refusal()).isEmpty());
        assertThat(JarVersions.of("org.slf4j", "slf4j-api", "org.slf4j.Logger")).isPresent();
    }

    @Test
    void anOldJarIsNamedWithTheVersionThatIsNeeded() {
        assertThat(Library.JETTY
                        .refusalOf(Map.of("jetty-server", "9.4.57.v20241219"))
                        .orElseThrow())
                .contains("org.eclipse.jetty:jetty-server 9.4.57", "12.0.21 or newer");
        assertThat(Library.JETTY.refusalOf(Map.of("jetty-io", "12.0.3"))).isPresent();
        assertThat(Library.JETTY.refusalOf(Map.of("jetty-io", "12.0.21", "jetty-util", "custom")))
                .isEmpty();
    }

    @Test
    void aJarMustNotBeOlderThanTheOneThatUsesIt() {
        assertThat(Library.JACKSON
                        .refusalOf(Map.of("jackson-databind", "2.22.4", "jackson-core", "2.16.1"))
                        .orElseThrow())
                .contains("jackson-core 2.16.1", "jackson-databind 2.22.4");
        assertThat(Library.JACKSON.refusalOf(Map.of("jackson-databind", "2.22.4", "jackson-annotations", "2.22")))
                .isEmpty();
        assertThat(Library.JACKSON.refusalOf(Map.of("jackson-databind", "2.15.4", "jackson-core", "2.22.4")))
                .isEmpty();
    }

    @Test
    void theManualListsTheMinimums() throws IOException {
        String page = Files.readString(Path.of("../../docs/hosting.md"));
        assertThat(Library.values()).allSatisfy(library -> assertThat(page).contains("| " + library.minimum() + " |"));
    }
}
