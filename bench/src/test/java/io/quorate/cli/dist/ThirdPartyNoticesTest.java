package io.quorate.cli.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares THIRD-PARTY.md and the directory of licences with the jars that the distribution gets. */
class ThirdPartyNoticesTest {
    private static final Path DIST = Path.of("../cli/src/dist");

    private static String page;
    private static List<Row> rows;
    private static List<Path> jars;

    /** One pattern of the table of jars, with the last column of its row. */
    private record Row(String pattern, String texts) {
        boolean covers(Path jar) {
            return FileSystems.getDefault().getPathMatcher("glob:" + pattern).matches(jar.getFileName());
        }
    }

    @BeforeAll
    static void read() throws IOException {
        page = Files.readString(DIST.resolve("THIRD-PARTY.md"));
        jars = BundledLibraries.paths(Files.readString(Path.of("target/shipped-jars")));
        rows = page.lines()
                .map(line -> line.split("\\|"))
                .filter(cells -> cells.length == 5)
                .flatMap(cells -> find("`(.+?)`", cells[2]).stream().map(pattern -> new Row(pattern, cells[4])))
                .toList();
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void theTableListsExactlyTheShippedJars() {
        assertThat(jars)
                .isNotEmpty()
                .filteredOn(jar -> rows.stream().noneMatch(row -> row.covers(jar)))
                .as("jars that THIRD-PARTY.md does not list in this version")
                .isEmpty();
        assertThat(rows)
                .filteredOn(row -> jars.stream().noneMatch(row::covers))
                .as("patterns that match no jar")
                .isEmpty();
    }

    @Test
    void aJarBringsItsLicenceOrItsRowNamesAVersionAndItsTexts() throws IOException {
        for (Row row : rows) {
            if (!row.texts().strip().equals("in the jar")) {
                assertThat(row.pattern()).containsPattern("-\\d+\\.\\d+\\.?\\*$");
                assertThat(row.texts()).as(row.pattern()).containsAnyOf("](licenses/", "none are required");
            }
            for (Path jar : jars) {
                if (row.covers(jar) && row.texts().contains("in the jar")) {
                    try (ZipFile zip = new ZipFile(jar.toFile())) {
                        assertThat(zip.stream()
                                        .map(ZipEntry::getName)
                                        .filter(name -> name.startsWith("META-INF/LICENSE")))
                                .as("the licence files of %s", jar)
                                .isNotEmpty();
                    }
                }
            }
        }
    }

    @Test
    void theDirectoryHasExactlyTheTextsThatTheTableNames() throws IOException {
        try (Stream<Path> files = Files.list(DIST.resolve("licenses"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .hasSameElementsAs(find("]\\(licenses/(.+?)\\)", page));
        }
    }

    @Test
    void theSecondTableListsExactlyTheLibrariesInsideOtherJars() throws IOException {
        List<String> groups = new ArrayList<>();
        for (Path jar : jars) {
            BundledLibraries.in(jar).forEach(library -> groups.add(library.group()));
        }
        assertThat(groups).hasSameElementsAs(find("\\| `(\\w+(?:\\.\\w+)+)` \\|", page));
    }
}
