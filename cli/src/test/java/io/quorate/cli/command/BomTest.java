package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM has no parent, so Maven does not keep it in step with the project. */
class BomTest {
    @Test
    void itListsEveryModuleOutsideTheProfiles() throws IOException {
        List<String> artifacts = new ArrayList<>();
        for (String module : find("pom.xml", "(?m)^    <module>(.*?)<")) {
            artifacts.addAll(find(module + "/pom.xml", "(?m)^  <artifactId>quorate-(.*?)<"));
        }
        assertThat(find("bom/pom.xml", "<artifactId>quorate-(.*?)<"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(artifacts);
    }

    @Test
    void itHasTheVersionOfTheProject() throws IOException {
        String version = "(?m)^  <version>(.*?)<";
        assertThat(find("bom/pom.xml", version)).hasSize(1).isEqualTo(find("pom.xml", version));
    }

    private static List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("..", file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
