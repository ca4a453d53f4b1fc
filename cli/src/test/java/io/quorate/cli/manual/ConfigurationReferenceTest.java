package io.quorate.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.node.SettingsInForce;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.cli.yaml.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Compares docs/configuration.md with what the parser accepts: the keys, their defaults and their ranges. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigurationReferenceTest {
    private static final ManualPage PAGE = ManualPage.of("docs/configuration.md");
    private static final String HEADER = "| key | default | range | meaning |\n|---|---|---|---|\n";
    private static final Pattern KNOWN = Pattern.compile("known here: (.*)");
    private static final Pattern RANGE = Pattern.compile("`(.+)` to `(.+)`");
    private static final Map<String, String> REQUIRED = Map.of(
            "node", "n1",
            "listen", "127.0.0.1:7001",
            "dataDirectory", "data",
            "tls.certificate", "tls/n1.crt",
            "tls.key", "tls/n1.key",
            "tls.ca", "tls/ca.crt");

    @TempDir
    private static Path directory;

    /** A table row that begins with a key. */
    private record Row(String line) {
        String cell(int column) {
            return line.split("\\|")[column + 1].strip();
        }

        String key() {
            return cell(0).replace("`", "");
        }
    }

    @BeforeAll
    static void makeCertificates() throws Exception {
        Path tls = Files.createDirectory(directory.resolve("tls"));
        Files.copy(TestCertificates.make(tls, "n1", "EC").certificate(), tls.resolve("ca.crt"));
        Files.writeString(tls.resolve("access.yaml"), "certificates: {node: [n1]}\n");
    }

    /** Runs first, because it may rewrite the table that the other tests read. */
    @Test
    @Order(1)
    void everyKeyHasARowThatExplainsIt() throws IOException {
        List<String> keys = keysIn("");
        List<String> undocumented = new ArrayList<>(keys);
        StringBuilder table = new StringBuilder(HEADER);
        for (Row row : rows(PAGE.generated("keys"))) {
            if (undocumented.remove(row.key())) {
                table.append(row.line()).append('\n');
            }
        }
        undocumented.forEach(key -> table.append("| `").append(key).append("` | | | |\n"));

        PAGE.assertGenerated("keys", table.toString());
        assertThat(rows(PAGE.generated("keys")))
                .filteredOn(row -> row.cell(1).isEmpty() || row.cell(3).isEmpty())
                .as("rows of docs/configuration.md that lack a default or a meaning")
                .isEmpty();
    }

    @Test
    void theSettingsInForceShowEveryKey() throws IOException {
        Path file = Files.writeString(
                directory.resolve("least.yaml"), "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: data\n");
        assertThat(SettingsInForce.of(ConfigFile.read(file)).keySet()).hasSameElementsAs(keysIn(""));
    }

    @Test
    void theExampleFileShowsEveryKey() throws IOException {
        String example = Files.readString(Path.of("..", "config", "node.yaml"));
        assertThat(keysIn(""))
                .filteredOn(key -> !Pattern.compile("(?m)^[# ]*" + key.substring(key.lastIndexOf('.') + 1) + ":")
                        .matcher(example)
                        .find())
                .as("keys that config/node.yaml lacks")
                .isEmpty();
    }

    @Test
    void defaultsAndRangesAreThoseOfTheParser() throws IOException {
        assertValues(rows(PAGE.generated("keys")), REQUIRED);
        assertValues(
                rows(PAGE.section("### Values that differ with many-shards")), with(REQUIRED, "preset", "many-shards"));
    }

    @Test
    void theExampleFilesOfTheManualAreValid() throws IOException {
        String minimal = PAGE.blocks("# Configuration", "yaml").get(0);
        String deployed = ManualPage.of("docs/replication-ha-guide.md")
                .blocks("## Deploy on real machines", "yaml")
                .get(0);

        assertThat(parse(minimal).dataDirectory()).isEqualTo(directory.resolve("data/n1"));
        assertThat(parse(deployed).tls())
                .hasValueSatisfying(tls -> assertThat(tls.mutual()).isTrue());
    }

    /** A default in backticks must change nothing when it is written out; a range must be the one that the parser reports. */
    private static void assertValues(List<Row> rows, Map<String, String> base) throws IOException {
        assertThat(rows).isNotEmpty();
        DaemonConfig defaults = parse(yaml(base));
        for (Row row : rows) {
            if (row.cell(1).matches("`[^`]+`")) {
                String explicit = yaml(with(base, row.key(), row.cell(1).replace("`", "")));
                assertThat(parse(explicit)).as("default of %s", row.key()).isEqualTo(defaults);
            }
            Matcher range = RANGE.matcher(row.cell(2));
            if (range.matches()) {
                String tenTimesTheMaximum = range.group(2).replaceFirst("\\d+", "$0\\0");
                assertThatThrownBy(
                                () -> parse(yaml(with(base, row.key(), tenTimesTheMaximum))), "range of %s", row.key())
                        .hasMessageContaining(" " + range.group(1) + " and " + range.group(2));
            }
        }
    }

    /** The dotted keys below a prefix. The parser lists the keys of a section when it meets an unknown one. */
    private static List<String> keysIn(String prefix) throws IOException {
        Matcher known = KNOWN.matcher(problems(yaml(Map.of(prefix + "no-such-key-at-all", "x"))));
        assertThat(known.find())
                .as("the parser lists the keys below '%s'", prefix)
                .isTrue();
        List<String> keys = new ArrayList<>();
        for (String name : known.group(1).split(", ")) {
            String key = prefix + name;
            boolean section = problems(yaml(Map.of(key, "x"))).contains("'" + key + "' is a section");
            keys.addAll(section ? keysIn(key + ".") : List.of(key));
        }
        return keys;
    }

    private static List<Row> rows(String table) {
        return table.lines()
                .filter(line -> line.startsWith("| `"))
                .map(Row::new)
                .toList();
    }

    private static Map<String, String> with(Map<String, String> settings, String key, String value) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.put(key, value);
        return changed;
    }

    /** Writes settings with dotted keys as nested YAML. */
    private static String yaml(Map<String, String> settings) {
        Map<String, String> entries = new TreeMap<>();
        Map<String, Map<String, String>> sections = new TreeMap<>();
        settings.forEach((key, value) -> {
            String[] names = key.split("\\.", 2);
            if (names.length == 1) {
                entries.put(key, " " + value + "\n");
            } else {
                sections.computeIfAbsent(names[0], name -> new TreeMap<>()).put(names[1], value);
            }
        });
        sections.forEach(
                (name, section) -> entries.put(name, "\n" + yaml(section).indent(2)));
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining());
    }

    private static DaemonConfig parse(String text) throws IOException {
        return ConfigFile.read(Files.writeString(directory.resolve("node.yaml"), text));
    }

    private static String problems(String text) throws IOException {
        try {
            parse(text);
            return "";
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }
}
