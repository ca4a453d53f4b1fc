package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.quorate.topology.api.Stable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A package's name says which module has it. ArchitectureTest runs these rules. */
class ModuleLayoutTest {
    private static final Path ROOT = Path.of("..");

    /** The modules whose packages do not follow from their directories. */
    private static final Map<String, String> OTHER_NAMES =
            Map.of("state-machine/tables", "tables", "tests/kit", "tests");

    @ArchTest
    static void eachPackageLivesInOneModule(JavaClasses classes) throws IOException {
        assertThat(modulesByPackage(classes))
                .isNotEmpty()
                .allSatisfy((name, modules) -> assertThat(modules).as(name).hasSize(1));
    }

    /** A package with a stable type keeps the name that users import. */
    @ArchTest
    static void eachInternalPackageIsNamedAfterItsModule(JavaClasses classes) throws IOException {
        Set<String> stable = classes.stream()
                .filter(type -> type.isAnnotatedWith(Stable.class))
                .map(JavaClass::getPackageName)
                .collect(Collectors.toSet());
        List<String> all = modules();
        Map<String, Set<String>> internal = modulesByPackage(classes);
        internal.keySet().removeAll(stable);

        assertThat(internal)
                .isNotEmpty()
                .allSatisfy((name, modules) -> assertThat(all.stream()
                                .filter(module -> (name + ".").startsWith(packageOf(module) + "."))
                                .max(Comparator.comparing(
                                        module -> packageOf(module).length())))
                        .as("the module after which %s is named", name)
                        .contains(modules.iterator().next()));
    }

    private static String packageOf(String module) {
        return "io.quorate."
                + OTHER_NAMES
                        .getOrDefault(module, module)
                        .replace("state-machine", "statemachine")
                        .replaceAll("[-/]", ".");
    }

    private static Map<String, Set<String>> modulesByPackage(JavaClasses classes) throws IOException {
        List<String> modules = modules();
        Map<String, Set<String>> found = new TreeMap<>();
        for (JavaClass type : classes) {
            String source = "src/main/java/" + type.getName().replace('.', '/') + ".java";
            modules.stream()
                    .filter(module -> Files.exists(ROOT.resolve(module).resolve(source)))
                    .forEach(module -> found.computeIfAbsent(type.getPackageName(), name -> new TreeSet<>())
                            .add(module));
        }
        return found;
    }

    private static List<String> modules() throws IOException {
        try (Stream<Path> modules = Modules.of(ROOT)) {
            return modules.filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .map(module -> ROOT.relativize(module).toString())
                    .toList();
        }
    }
}
