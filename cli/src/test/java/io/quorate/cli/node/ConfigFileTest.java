package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.cli.setting.PathText;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.cli.yaml.ConfigException;
import io.quorate.cli.yaml.ConfigProblem;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.statemachine.raft.TransferLimits;
import io.quorate.statemachine.rocksdb.RowCaching;
import io.quorate.topology.NodeId;
import io.quorate.wal.membership.MembershipPreset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileTest {
    private static final String GOOD = """
            node: n1
            listen: 127.0.0.1:7001
            dataDirectory: data
            """;

    @TempDir
    private Path directory;

    private DaemonConfig parse(String text) {
        return ConfigFile.parse(directory.resolve("n.yaml"), text);
    }

    private List<ConfigProblem> problems(String text) {
        return catchThrowableOfType(ConfigException.class, () -> parse(text)).problems();
    }

    private void assertProblem(String text, int line, String message) {
        assertThat(problems(text)).singleElement().satisfies(problem -> {
            assertThat(problem.message()).contains(message);
            assertThat(problem.line()).isEqualTo(line);
        });
    }

    @Test
    void seedsAreOptionalAndEachIsChecked() {
        Path file = Path.of("node.yaml");
        String node = "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: data\n";

        assertThat(ConfigFile.parse(file, node).seeds()).isEmpty();
        assertThat(ConfigFile.parse(file, node + "seeds: ['http://n2.invalid:7002/', '[::1]:7003']")
                        .seeds())
                .containsExactly("n2.invalid:7002", "[::1]:7003");
        assertThatThrownBy(() -> ConfigFile.parse(file, node + "seeds: [n2]"))
                .hasMessageContainingAll("'seeds'", "host:port");
    }

    @Test
    void aWrongOriginIsNamedWithItsRightForm() {
        assertThat(parse(GOOD + "httpOrigins: [https://shop.example.com, 'http://[::1]:*']\n")
                        .httpOrigins())
                .containsExactly("https://shop.example.com", "http://[::1]:*");
        assertThatThrownBy(() -> parse(GOOD + "httpOrigins: [https://shop.example.com/]\n"))
                .hasMessageContainingAll("'httpOrigins'", "as 'https://shop.example.com'");
    }

    @Test
    void shippingAddressesAreThoseOfAStandbyOverHttp() {
        assertThat(parse(GOOD + "shippingAddresses: ['http://b1:7101']\n").shippingAddresses())
                .containsExactly("http://b1:7101");
        assertThatThrownBy(() -> parse(GOOD + "shippingAddresses: ['b1:7101']\n"))
                .hasMessageContaining("must be http://host:port");
        assertThatThrownBy(() -> parse(GOOD + "shippingAddresses: ['http://b1']\n"))
                .hasMessageContaining("'shippingAddresses'");
    }

    @Test
    void threeSettingsAreEnoughAndTheRestHasDefaults() {
        DaemonConfig config = parse(GOOD);
        assertThat(config.node()).isEqualTo(new NodeId("n1"));
        assertThat(config.advertise()).isEqualTo(config.listen());
        assertThat(config.dataDirectory()).isEqualTo(directory.resolve("data"));
        assertThat(config.http()).isEmpty();
        assertThat(config.tls()).isEmpty();
        assertThat(config.promoteStandbysAfter()).isEmpty();
        assertThat(config.preset()).isEqualTo(Preset.LAN);
        assertThat(config.limits()).isEqualTo(Preset.LAN.limits());
        assertThat(config.checkpoints()).isEqualTo(Checkpoints.DEFAULT);
    }

    @Test
    void everySettingIsRead() throws Exception {
        TestCertificates.make(directory, "n1", "EC");
        DaemonConfig config = parse(GOOD + """
                advertise: n1.example.org:7001
                http: "[::1]:7101"
                preset: many-shards
                memory: 1GiB
                heapBudget: 200MiB
                diskReserve: 1GiB
                transfers: {count: 2, rate: 8MiB}
                drain: 250ms
                sendDelay: 0ms
                frames: false
                directIo: false
                rowCache: Verify
                membership: wan
                metrics: lean
                promoteStandbysAfter: 90s
                tls:
                  certificate: n1.crt
                  key: n1.key
                  ca: n1.crt
                  mutual: false
                  allowAnybody: true
                limits:
                  entrySize: 900KiB
                  queueEntries: 100
                  queueSize: 2MiB
                checkpoint:
                  interval: 2h
                  logSize: 64MiB
                  absenceLog: 2GiB
                """.replace("n1.example.org", "localhost"));
        assertThat(config.advertise()).hasToString("localhost:7001");
        assertThat(config.http())
                .hasValueSatisfying(address -> assertThat(address).hasToString("[::1]:7101"));
        assertThat(config.preset()).isEqualTo(Preset.MANY_SHARDS);
        assertThat(config.store().memoryBytes()).contains(1L << 30);
        assertThat(config.store().heapBudgetBytes()).contains(200L << 20);
        assertThat(config.diskReserveBytes()).isEqualTo(1 << 30);
        assertThat(config.transfers()).isEqualTo(new TransferLimits(2, 8 << 20));
        assertThat(config.drain()).isEqualTo(Duration.ofMillis(250));
        assertThat(config.sendDelay()).isZero();
        assertThat(config.frames()).isFalse();
        assertThat(config.store().directIo()).contains(false);
        assertThat(config.store().rowCache()).isEqualTo(RowCaching.VERIFY);
        assertThat(config.membership()).isEqualTo(MembershipPreset.WAN);
        assertThat(config.metrics()).isEqualTo(MetricsLevel.LEAN);
        assertThat(config.promoteStandbysAfter()).contains(Duration.ofSeconds(90));
        assertThat(config.tls()).hasValueSatisfying(tls -> {
            assertThat(tls.privateKey()).isEqualTo(directory.resolve("n1.key"));
            assertThat(tls.mutual()).isFalse();
        });
        assertThat(config.allowAnybody()).isTrue();
        assertThat(config.limits()).isEqualTo(new Limits(900 << 10, 100, 2 << 20));
        assertThat(config.checkpoints())
                .isEqualTo(new Checkpoints(Duration.ofHours(2), 64 << 20, Optional.of(2L << 30)));
    }

    @Test
    void otherSpellingsGiveTheSameSettings() throws Exception {
        TestCertificates.make(directory, "n1", "EC");
        String plain = GOOD + """
                http: 127.0.0.1:7101
                preset: many-shards
                memory: 64000000B
                drain: 90s
                limits: {queueEntries: 20000}
                tls: {certificate: n1.crt, key: n1.key, ca: n1.crt, mutual: false, allowAnybody: true}
                """;
        assertThat(parse("""
                node: n1
                listen: http://127.0.0.1:7001
                advertise: tcp://127.0.0.1:7001
                http: HTTPS://127.0.0.1:7101/
                dataDirectory: ${QUORATE_NOT_SET:-data}
                preset: Many_Shards
                memory: 64 mb
                drain: 1 min 30 s
                limits: {queueEntries: 20_000}
                checkpoint:
                  # interval: 5m
                tls: {certificate: n1.crt, key: n1.key, ca: n1.crt, mutual: No, allowAnybody: yes}
                """)).isEqualTo(parse(plain));
    }

    @Test
    void anEmptyTlsSectionDoesNotTurnTlsOff() {
        assertThatThrownBy(() -> parse(GOOD + "tls:\n")).hasMessageContaining("'tls.certificate' is missing");
    }

    @Test
    void aTildeIsTheHomeDirectoryUnlessTheNodeHasDataUnderThatVeryName() throws Exception {
        String text = GOOD.replace(": data", ": ~/quorate");
        assertThat(parse(text).dataDirectory())
                .isEqualTo(PathText.ofProcess().parse("${HOME}/quorate").normalize());
        Path literal = Files.createDirectories(directory.resolve("~/quorate"));
        assertThat(parse(text).dataDirectory()).isEqualTo(literal);
    }

    @Test
    void theExampleInTheSourceTreeIsValidAlsoWithItsCommentedDefaults() throws Exception {
        Path example = Path.of("..", "config", "node.yaml");
        DaemonConfig config = ConfigFile.read(example);
        String defaults = Files.readString(example)
                .lines()
                .map(line -> line.replaceFirst(
                        "^# (preset|memory|diskReserve|drain|log|limits|checkpoint|transfers|  [a-zA-Z]+): ?", "$1: "))
                .filter(line -> !line.matches(
                        "  (certificate|key|ca|mutual|allowAnybody|endpoint|region|peers|shards|routes): .*"))
                .reduce("", (a, b) -> a + "\n" + b);
        assertThat(defaults).contains("\npreset: lan", "\n  logSize: 256MiB");
        assertThat(ConfigFile.parse(example, defaults)).isEqualTo(config);
    }

    @Test
    void allProblemsAreNamedAtOnceByTheirLines() {
        assertThatThrownBy(() -> parse("listen: here\nnode: N1\ndataDir: d\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("n.yaml: 'dataDirectory' is missing")
                .hasMessageContaining("n.yaml:1: 'listen': address 'here'")
                .hasMessageContaining("n.yaml:2: 'node': node 'N1' must be")
                .hasMessageContaining("n.yaml:3: unknown key 'dataDir'");
    }

    @Test
    void missingSettingsAreNamedWithWhatTheyAreFor() {
        assertThat(problems("preset: lan\n"))
                .extracting(ConfigProblem::message)
                .satisfiesExactly(
                        m -> assertThat(m).contains("'node' is missing", "name of this node"),
                        m -> assertThat(m).contains("'listen' is missing", "host:port"),
                        m -> assertThat(m).contains("'dataDirectory' is missing", "no default"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "listne: 127.0.0.1:1 | unknown key 'listne'; did you mean 'listen'?",
                "datadirectory: d    | did you mean 'dataDirectory'?",
                "colour: red         | unknown key 'colour'; known here: accessFile, advertise,",
                "probes: 0.0.0.0:7201 | can be reached from other machines, and without TLS",
                "http: 127.0.0.1:0   | port of 1 to 65535",
                "http: ::1:7101      | in brackets",
                "http: no.such.host.invalid:7101 | has no address",
                "http: 127.0.0.1:7001 | is the address of 'listen'",
                "http: 0.0.0.0:7101  | can be reached from other machines, and without TLS",
                "advertise: 0.0.0.0:7001 | no address that other nodes could connect to",
                "preset: wan         | there is no preset 'wan', only lan, many-shards",
                "memory: 64M         | write MiB for powers of 1024, or MB for powers of 1000",
                "memory: 32MB        | 32MB (32000000 bytes) is not within 32MiB",
                "http: https://127.0.0.1:7101 | https:// does not turn TLS on",
                "http: http://127.0.0.1:7101/metrics | has a path",
                "http: http://0.0.0.0:7101 | can be reached from other machines",
                "archiveKey: ${QUORATE_NOT_SET}/k | the environment variable QUORATE_NOT_SET is not set",
                "archiveKey: /dev/zero | larger than the limit of 4MiB",
                "shippingKey: /dev/zero | larger than the limit of 4MiB",
                "memory: 1MiB        | is not within 32MiB and 1024GiB",
                "heapBudget: 1MiB    | is not within 32MiB and 1024GiB",
                "diskReserve: 1KiB   | is not within 1MiB and 1048576GiB",
                "transfers: {count: 0} | is not a number within 1 and 16",
                "transfers: {rate: 1KiB} | is not within 1MiB and 1024GiB",
                "drain: 10           | is not a duration such as 500ms",
                "drain: 0s           | is not within 1ms and 1h",
                "promoteStandbysAfter: 60 | is not a duration such as 500ms",
                "promoteStandbysAfter: 5s | 5s is not within 15s and 24h",
                "drain:              | 'drain' has no value",
                "drain: [1s, 2s]     | takes one value, not a list or a section",
                "limits: many        | 'limits' is a section",
                "shippingKey: none   | none cannot be read",
                "archiveKey: n.yaml  | n.yaml cannot be read",
                "sendDelay: 1s       | and 37ms",
                "membership: moon    | only lan, wan",
                "metrics: none       | only full, lean",
                "s3: {endpoint: x}   | 'x' is no address such as https://s3.example.org",
            })
    void aBadSettingIsNamedByItsLine(String line, String message) {
        assertProblem(GOOD + line + "\n", 4, message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "limits     | entrySize: 4MiB   | 'limits.entrySize': 4MiB is not within 1KiB and 4032KiB",
                "limits     | queueEntries: few | 'few' is not a number within 16 and 1000000",
                "limits     | queueEntries: 3   | '3' is not a number within 16 and 1000000",
                "limits     | queueSize: 1MiB   | queueSize 1MiB is below entrySize 2MiB",
                "limits     | entriesize: 1MiB  | unknown key 'limits.entriesize'; did you mean 'limits.entrySize'?",
                "checkpoint | interval: 1ms     | 'checkpoint.interval': 1ms is not within 1s and 24h",
                "checkpoint | logSize: 1B       | 'checkpoint.logSize': 1B is not within 1MiB and 64GiB",
            })
    void aBadSettingInASectionIsNamedByItsLine(String section, String line, String message) {
        assertProblem(GOOD + section + ":\n  " + line + "\n", 5, message);
    }

    @Test
    void limitsFollowThePreset() {
        assertThat(parse(GOOD + "preset: many-shards\n").limits()).isEqualTo(Preset.MANY_SHARDS.limits());
        assertProblem(
                GOOD + "preset: many-shards\nlimits:\n  entrySize: 1MiB\n", 6, "1MiB is not within 1KiB and 960KiB");
    }

    @Test
    void withoutTlsOnlyTheLoopbackInterfaceIsServed() throws Exception {
        String open = GOOD.replace("127.0.0.1:7001", "0.0.0.0:7001");
        assertProblem(open, 2, "without TLS whoever reaches it may read and change everything");
        TestCertificates.make(directory, "n1", "EC");
        String tls = "tls: {certificate: n1.crt, key: n1.key, ca: n1.crt, allowAnybody: true}\n";
        assertProblem(open + tls, 2, "set 'advertise'");
        assertThat(parse(open + tls + "advertise: 192.0.2.1:7001\n").listen()).hasToString("0.0.0.0:7001");
    }

    @Test
    void withoutMutualTlsOnlyTheLoopbackInterfaceIsServedUnlessAnybodyIsAllowed() throws Exception {
        TestCertificates.make(directory, "n1", "EC");
        String open = GOOD.replace("127.0.0.1:7001", "0.0.0.0:7001") + "advertise: 192.0.2.1:7001\n";
        String tls = "tls: {certificate: n1.crt, key: n1.key, ca: n1.crt, mutual: false%s}\n";
        assertProblem(open + tls.formatted(""), 2, "say 'tls.allowAnybody: true'");
        assertProblem(open + tls.formatted(", allowAnybody: false"), 2, "any caller may administer the cluster");
        assertProblem(GOOD + tls.formatted(", allowAnybody: perhaps"), 4, "neither true nor false");
        assertThat(parse(GOOD + tls.formatted("")).servesAnybody()).isFalse();
        assertThat(parse(open + tls.formatted(", allowAnybody: true")).servesAnybody())
                .isTrue();
    }

    @Test
    void withoutAnAccessFileOnlyTheLoopbackInterfaceIsServedUnlessAnybodyIsAllowed() throws Exception {
        TestCertificates.make(directory, "n1", "EC");
        Files.writeString(directory.resolve("access.yaml"), "certificates: {node: ['*']}\n");
        String open = GOOD.replace("127.0.0.1:7001", "0.0.0.0:7001") + "advertise: 192.0.2.1:7001\n";
        String tls = "tls: {certificate: n1.crt, key: n1.key, ca: n1.crt%s}\n";

        assertProblem(open + tls.formatted(""), 2, "without an 'accessFile' any certificate of the CA");
        assertThat(parse(GOOD + tls.formatted("")).servesAnybody()).isFalse();
        assertThat(parse(open + tls.formatted("") + "accessFile: access.yaml\n").servesAnybody())
                .isFalse();
        DaemonConfig allowed = parse(open + tls.formatted(", allowAnybody: true"));
        assertThat(allowed.servesAnybody()).isTrue();
        assertThat(allowed.openPortWarning()).contains("with a certificate of the CA may administer");
    }

    @Test
    void badTlsFilesAreNamedByTheLineOfTheirSetting() throws Exception {
        TestCertificates.make(directory, "n1", "EC");
        assertProblem(GOOD + "tls:\n  certificate: n1.crt\n  key: n2.key\n  ca: n1.crt\n", 6, "n2.key cannot be read");
        assertProblem(GOOD + "tls:\n  certificate: n1.crt\n  ca: n1.crt\n", 5, "'tls.key' is missing");
        assertProblem(
                GOOD + "tls:\n  certificate: n1.crt\n  key: n1.key\n  ca: n1.crt\n  mutual: perhaps\n",
                8,
                "neither true nor false");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "node: n1\\nnode: n2      | 2 | 'node' is here a second time, first on line 1",
                "node: n1\\n\\tlisten: x  | 2 | not valid YAML",
                "node: 'n1                | 2 | while scanning a quoted scalar from line 1",
                "node: &a n1\\nlisten: *a | 2 | aliases are not supported",
                "node: n1\\n---\\nnode: n2 | 3 | a second document begins here",
                "- node                   | 1 | expected lines of the form",
                "``                       | 0 | is empty",
            })
    void whatIsNoMappingIsRefused(String text, int line, String message) {
        assertProblem(text.replace("\\n", "\n").replace("\\t", "\t") + "\n", line, message);
    }

    @Test
    void filesThatCannotBeReadAreNamed() throws Exception {
        Path nowhere = directory.resolve("nowhere.yaml");
        assertThatThrownBy(() -> ConfigFile.read(nowhere)).hasMessage(nowhere + ": there is no such file");
        Path binary = Files.write(directory.resolve("b.yaml"), new byte[] {(byte) 0xff, (byte) 0xfe, 0});
        assertThatThrownBy(() -> ConfigFile.read(binary)).hasMessageContaining("is not UTF-8 text");
        assertThatThrownBy(() -> ConfigFile.read(directory)).hasMessageContaining("cannot be read");
    }
}
