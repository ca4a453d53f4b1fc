package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Maven keeps neither the BOM nor the versions in the manual and the examples in step with the project. */
class BomTest {
    @Test
    void itListsEveryPublishedModule() throws IOException {
        List<String> artifacts = new ArrayList<>();
        for (String module : find("pom.xml", "(?m)^    <module>(?!tests<|bench/comparison<)(.*?)<")) {
            artifacts.addAll(find(module + "/pom.xml", "(?m)^  <artifactId>quorate-(.*?)<"));
        }
        assertThat(find("config/bom/pom.xml", "<artifactId>quorate-(.*?)<"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(artifacts);
    }

    @Test
    void everyJarHasAModuleNameOfItsOwn() throws IOException {
        List<String> names = new ArrayList<>();
        for (String module : find("pom.xml", "(?m)^    <module>(?!config/bom|tests<)(.*?)<")) {
            List<String> name = find(module + "/pom.xml", "<module.name>(.*?)<");
            assertThat(name).as("the module name of %s", module).hasSize(1);
            assertThat(find(module + "/pom.xml", "(<archive combine.self=\"override\")"))
                    .as("what keeps the name out of the manifest of %s", module)
                    .isEmpty();
            names.addAll(name);
        }
        assertThat(names).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void theManualTheExamplesAndTheDeploymentFilesNameTheVersionOfTheProject() throws IOException {
        List<String> files = new ArrayList<>(List.of(
                "README.md",
                "docs/install.md",
                "docs/hosting.md",
                "docs/testing.md",
                "docs/tutorial.md",
                "docs/typescript.md",
                "config/deploy/Containerfile",
                "config/deploy/kubernetes.yaml",
                "config/deploy/chart/Chart.yaml"));
        try (Stream<Path> examples = Files.list(Path.of("../examples"))) {
            examples.forEach(example -> files.add("examples/" + example.getFileName() + "/pom.xml"));
        }
        String mention =
                "(?:quorate[-:]|quorate-client-|<quorate.version>|[vV]ersion: |<artifactId>quorate-[\\w-]+</artifactId>\\s*<version>)(\\d+\\.\\d+\\.\\d+(?:-[A-Za-z]+)?)";
        for (String file : files) {
            assertThat(find(file, mention))
                    .as(file)
                    .containsOnly(find("pom.xml", "<quorate.release>(.*?)<").get(0));
        }
    }

    @Test
    void theTypeScriptPackageHasTheVersionOfTheProject() throws IOException {
        for (String file : List.of("server/typescript/package.json", "server/typescript/package-lock.json")) {
            assertThat(find(file, "\"@quorate/client\",\\s*\"version\": \"(.*?)\""))
                    .as(file)
                    .containsOnly(find("pom.xml", "<quorate.release>(.*?)<").get(0));
        }
    }

    private static List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("..", file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
