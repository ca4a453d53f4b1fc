package io.quorate.cli.command.guides;

import static io.quorate.cli.manual.TutorialSources.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.manual.TutorialSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Compares docs/tutorial.md with examples/locks, whose tests {@code .ci/embed} runs. TutorialStepsTest runs its steps. */
class TutorialTest {
    private static final Path EXAMPLE = Path.of("..", "examples", "locks");

    @Test
    void theFinishedProjectIsTheExample() throws IOException {
        // Only the example has the test against a model.
        assertThat(Files.readString(EXAMPLE.resolve("pom.xml")).replaceFirst(".*<artifactId>jqwik<.*\n", ""))
                .isEqualToIgnoringNewLines(PAGE.blocks("xml").get(0));
        assertThat(EXAMPLE.resolve("src/test/java/com/example/locks/LocksTest.java"))
                .hasContent(PAGE.blocks("## 3. Test it", "java").get(0));
        TutorialSources.thirdVersion().forEach(TutorialTest::assertExampleHas);
        assertThat(TutorialSources.web()).hasSize(5).allSatisfy(TutorialTest::assertExampleHas);
    }

    private static void assertExampleHas(String file, String text) {
        assertThat(EXAMPLE.resolve(file)).hasContent(text);
    }
}
