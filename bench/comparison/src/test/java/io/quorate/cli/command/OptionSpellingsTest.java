package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.setting.PathText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Options take the same spellings as files do. Arguments are only parsed here; no command runs. */
class OptionSpellingsTest {
    private static final CommandLine TREE = Main.commandLine();

    private static Object value(String command, String option, String text) {
        List<String> args = new ArrayList<>(List.of(command.split(" ")));
        args.add(option + "=" + text);
        ParseResult result = TREE.parseArgs(args.toArray(String[]::new));
        while (result.hasSubcommand()) {
            result = result.subcommand();
        }
        return result.matchedOption(option).getValue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "status              | --server      | http://a:1/, b:2          | a:1,b:2",
                "status              | --timeout     | 1.5                       | 1500ms",
                "status              | --timeout     | 2 min                     | 120s",
                "archive start s /a  | --keep        | 30d                       | 720h",
                "archive start s /a  | --max-backlog | 2GB                       | 2000000000",
                "archive start s /a  | --compress    | ZSTD                      | zstd",
                "archive stop s      | --yes         | yes                       | true",
                "archive stop s      | --yes         | No                        | false",
                "archive list /a     | --s3-endpoint | HTTP://a:1                | http://a:1",
                "kv put s k v        | --concern     | Quorum=2                  | quorum=2",
                "kv get s k          | --consistency | BOUNDED=2 s               | bounded=2s",
                "kv get s k          | --read-from   | SECONDARY_PREFERRED       | secondary-preferred",
                "kv scan s           | --limit       | 10_000                    | 10000",
                "raid tier s         | --redundancy  | RAID6:4+2                 | raid6:4+2",
                "raid scrub s        | --max-rate    | 50 MiB/s                  | 50MiB",
                "restore s           | --to-time     | 2026-12-18 10:59:00 +0100 | 2026-12-18T09:59:00Z",
                "restore s           | --archive     | S3://b/p                  | s3://b/p",
                "restore s           | --archive     | file:///mnt/a             | /mnt/a",
                "restore s           | --archive     | ${QUORATE_NOT_SET:-/mnt}/a | /mnt/a",
                "restore s           | --to-time     | 2026-12-18 09:59 UTC      | 2026-12-18T09:59:00Z",
            })
    void anotherSpellingGivesTheSameValue(String command, String option, String typed, String plain) {
        assertThat(value(command, option, typed)).isEqualTo(value(command, option, plain));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "status             | --server      | https://a:1       | https:// does not turn TLS on",
                "status             | --tls-ca      | ${QUORATE_NOT_SET} | QUORATE_NOT_SET is not set",
                "archive start s /a | --keep        | 6M                | minutes or months",
                "archive start s /a | --max-backlog | 2G                | write GiB",
                "archive list /a    | --key         | /dev/zero         | larger than the limit",
                "restore s          | --archive     | gs://b/p          | neither a directory nor s3://",
                "restore s          | --to-time     | 2026-12-18 09:59  | no time zone",
            })
    void aRefusalNamesItsCause(String command, String option, String typed, String cause) {
        assertThatThrownBy(() -> value(command, option, typed)).hasMessageContainingAll(option, cause);
    }

    @Test
    void aPathThatNoShellExpandedIsExpanded() {
        Path home = PathText.ofProcess().parse("${HOME}");
        assertThat(value("status", "--tls-ca", "~/ca.crt")).isEqualTo(home.resolve("ca.crt"));
    }

    @Test
    void aStandbysSchemeIsKeptBecauseItSelectsShippingOverHttp() {
        assertThat(new Converters.Addresses().convert("HTTPS://a:1/, b:2").addresses())
                .containsExactly("https://a:1", "b:2");
        assertThat(new Converters.NodeAddresses().convert("http://a:1").addresses())
                .containsExactly("a:1");
    }

    @Test
    void sizesKeepTheirMeaningForTheJvmAndDoNotOverflow() {
        assertThat(new Converters.Heap().convert("512m")).isEqualTo("512m");
        assertThat(new Converters.Heap().convert("1GiB")).isEqualTo("1048576k");
        assertThatThrownBy(() -> new Converters.ChunkSize().convert("4194560KiB"))
                .hasMessageContaining("is not within");
    }
}
