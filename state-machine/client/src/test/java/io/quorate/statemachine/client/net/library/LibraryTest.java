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
                        .refusalOf(Map.of("jackson-databind", "3.3.1", "jackson-core", "3.1.9"))
                        .orElseThrow())
                .contains("jackson-core 3.1.9", "jackson-databind 3.3.1");
        assertThat(Library.JACKSON.refusalOf(Map.of("jackson-databind", "3.3.1", "jackson-core", "3.3.1")))
                .isEmpty();
        assertThat(Library.JACKSON.refusalOf(Map.of("jackson-databind", "3.1.9", "jackson-core", "3.3.1")))
                .isEmpty();
    }

    @Test
    void theHttp2OfJettyNeedsTheVersionOfItsServer() {
        for (String server : new String[] {"12.0.21", "12.1.13", "12.1.17"}) {
            assertThat(Library.JETTY.refusalOf(Map.of("jetty-server", server, "jetty-http2-server", "12.1.16")))
                    .get()
                    .asString()
                    .contains("org.eclipse.jetty.http2:jetty-http2-server 12.1.16", server, "jetty-bom");
            assertThat(Library.JETTY.refusalOf(Map.of("jetty-server", server, "jetty-http2-server", server)))
                    .isEmpty();
        }
    }

    @Test
    void jacksonNeedsTheAnnotationsOfItsMinorVersion() {
        assertThat(Library.refusalOfAnnotations("2.19.0", "3.3.1").orElseThrow())
                .contains("com.fasterxml.jackson.core:jackson-annotations 2.19.0", "3.3.1 needs 2.23 or newer");
        assertThat(Library.refusalOfAnnotations("2.22", "3.3.1")).isPresent();
        assertThat(Library.refusalOfAnnotations("2.23", "3.3.1")).isEmpty();
        assertThat(Library.refusalOfAnnotations("2.21", "3.1.9")).isEmpty();
    }

    @Test
    void theManualListsTheMinimums() throws IOException {
        String page = Files.readString(Path.of("../../docs/hosting.md"));
        assertThat(Library.values()).allSatisfy(library -> assertThat(page).contains("| " + library.minimum() + " |"));
    }
}
