package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every option that takes a value refuses what cannot be one, by name, before anything is tried. */
class OptionValuesTest {
    private static final List<String> COUNTS = List.of("0", "-1", "1.5", "many", "99999999999", "");
    private static final List<String> TIMES = List.of("-1s", "soon", "2d", "25h", "");
    private static final List<String> TIMES_ABOVE_ZERO = List.of("0s", "0", "-1s", "soon", "2d", "25h", "");
    private static final List<String> NAMES = List.of("Upper", "a_b", "-a", "");
    private static final List<String> ADDRESSES =
            List.of("here", "here:", "here:0", "here:70000", "https://here:7001", "a b:7001", "::1:7001", ":7001", "");
    private static final List<String> FILES_TO_READ = List.of("/no/such/file", "/");
    private static final List<String> FILES_TO_WRITE = List.of("/no/such/directory/file", "/", "");

    // Without the type arguments, javac needs seconds to infer them.
    private static final Map<String, List<String>> BAD_OPTIONS = Map.<String, List<String>>ofEntries(
            Map.entry("--server", ADDRESSES),
            Map.entry("--timeout", TIMES_ABOVE_ZERO),
            Map.entry("--ttl", List.of("0s", "-1s", "soon", "9999d", "")),
            Map.entry("--voters", COUNTS),
            Map.entry("--node", NAMES),
            Map.entry("--nodes", NAMES),
            Map.entry("--at", List.of("")),
            Map.entry("--max-pause", TIMES_ABOVE_ZERO),
            Map.entry("--return-to", List.of("here", "here:0", "")),
            Map.entry("--without", NAMES),
            Map.entry("--replicas", COUNTS),
            Map.entry("--consensus", List.of("a_b", "-a", "")),
            Map.entry("--coding", COUNTS),
            Map.entry("--conflicts", List.of("first", "merge:", "")),
            Map.entry("--max-siblings", COUNTS),
            Map.entry("--max-drift", TIMES_ABOVE_ZERO),
            Map.entry("--token", List.of("AQ", "not a token", "")),
            Map.entry("--context", List.of("AQ", "not a token", "")),
            Map.entry("--keep-type", List.of("list", "")),
            Map.entry("--by", List.of("1.5", "many", "")),
            Map.entry("--idempotency-key", List.of("")),
            Map.entry("--put", List.of("no-value")),
            Map.entry("--application", List.of("")),
            Map.entry("--apply-version", COUNTS),
            Map.entry("--number", COUNTS),
            Map.entry("--every", List.of("0s", "-1s", "soon", "9999d", "")),
            Map.entry("--only", NAMES),
            Map.entry("--lsn", List.of("0", "-1", "x", "")),
            Map.entry("--from", List.of("0", "-1", "x", "")),
            Map.entry("--role", List.of("king", "")),
            Map.entry("--only-shards", List.of("Upper", "a*b", "meta", "")),
            Map.entry("--valid-for", List.of("0s", "soon", "9999d", "")),
            Map.entry("--concern", List.of("most", "quorum=0", "quorum=x", "")),
            Map.entry("--consistency", List.of("fresh", "bounded=-1s", "bounded=x", "session=-1", "session=x", "")),
            Map.entry("--after", List.of("7", "7.x", "")),
            Map.entry("--read-from", List.of("me", "")),
            Map.entry("--limit", COUNTS),
            Map.entry("--skip", List.of("-1", "x", "")),
            Map.entry("--encoding", List.of("latin1", "")),
            Map.entry("--key-encoding", List.of("latin1", "")),
            Map.entry("--value-encoding", List.of("latin1", "")),
            Map.entry("--clients", COUNTS),
            Map.entry("--outstanding", COUNTS),
            Map.entry("--connections", COUNTS),
            Map.entry("--value-bytes", COUNTS),
            Map.entry("--mode", List.of("sideways", "")),
            Map.entry("--rate", List.of("0", "-1", "x", "NaN", "1e9", "")),
            Map.entry("--duration", TIMES_ABOVE_ZERO),
            Map.entry("--warmup-min", TIMES),
            Map.entry("--practice", TIMES),
            Map.entry("--warmup-max", TIMES),
            Map.entry("--warmup", TIMES),
            Map.entry("--calm", TIMES),
            Map.entry("--settle", TIMES),
            Map.entry("--round-trip", TIMES),
            Map.entry("--steady-windows", COUNTS),
            Map.entry("--steady-spread", List.of("0", "-1", "1.5", "x", "")),
            Map.entry("--steady-compiling", List.of("0", "-1", "1.5", "x", "")),
            Map.entry("--system", List.of("etcd", "")),
            Map.entry("--rounds", COUNTS),
            Map.entry("--warmup-rounds", COUNTS),
            Map.entry("--segments", COUNTS),
            Map.entry("--entries", COUNTS),
            Map.entry("--count", COUNTS),
            Map.entry("--batch-entries", COUNTS),
            Map.entry("--batch-bytes", COUNTS),
            Map.entry("--linger", TIMES),
            Map.entry("--writers", COUNTS),
            Map.entry("--log-mib", COUNTS),
            Map.entry("--file-mib", COUNTS),
            Map.entry("--max-bytes", List.of("-1", "x", "1.5", "")),
            Map.entry("--max-backlog", List.of("-1", "x", "1.5", "")),
            Map.entry("--slot", NAMES),
            Map.entry("--name", NAMES),
            Map.entry("--as", NAMES),
            Map.entry("--operation", List.of("get", "")),
            Map.entry("--into", NAMES),
            Map.entry("--compress", List.of("gzip", "")),
            Map.entry("--files", List.of("/no/such/directory", "pom.xml")),
            Map.entry("--save", FILES_TO_WRITE),
            Map.entry("--port", COUNTS),
            Map.entry("--http-port", COUNTS),
            Map.entry("--flush", TIMES_ABOVE_ZERO),
            Map.entry("--state-every", List.of("soon", "99999999h", "")),
            Map.entry("--lifetime", List.of("0s", "59s", "91d", "soon", "")),
            Map.entry("--keep", List.of("-1s", "soon", "")),
            Map.entry("--key", FILES_TO_READ),
            Map.entry("--s3-endpoint", List.of("s3.example.org", "")),
            Map.entry("--s3-region", List.of("")),
            Map.entry("--redundancy", List.of("raid7:3+1", "raid6:4+3", "raid6", "rs:60+60", "")),
            Map.entry("--chunk", List.of("4097B", "1KiB", "4MiB", "1GiB", "big", "")),
            Map.entry("--max-rate", List.of("-1B", "fast", "5", "")),
            Map.entry("--copies", List.of("-1B", "much", "5", "")),
            Map.entry("--spares", NAMES),
            Map.entry("--lost", NAMES),
            Map.entry("--replace-after", List.of("0s", "10ms", "366d", "soon", "")),
            Map.entry("--max-failed", List.of("-1", "many", "")),
            Map.entry("--prefer-zones", List.of("Upper", "a/b/c", "a,none", "")),
            Map.entry("--balance", List.of("maybe", "")),
            Map.entry("--rebalance", List.of("maybe", "")),
            Map.entry("--of", NAMES),
            Map.entry("--arbiter-shard", NAMES),
            Map.entry("--promote-after", List.of("0s", "soon", "")),
            Map.entry("--snapshot", List.of("orders", "orders:", ":monday", "Upper:monday", "orders:../up", "")),
            Map.entry("--to-lsn", List.of("0", "x")),
            Map.entry("--to-time", List.of("yesterday", "2026-12-18", "")),
            Map.entry("--since", List.of("yesterday", "2026-12-18", "")),
            Map.entry("--until", List.of("yesterday", "2026-12-18", "")),
            Map.entry("--shards", COUNTS),
            Map.entry("--preset", List.of("wan", "")),
            Map.entry("--pack", COUNTS),
            Map.entry("--systems", List.of("other", "")),
            Map.entry("--state-machines", List.of("other", "")),
            Map.entry("--phases", List.of("other", "")),
            Map.entry("--ledger", List.of("0B", "2048GiB", "much", "")),
            Map.entry("--lead-in", TIMES_ABOVE_ZERO),
            Map.entry("--distributions", List.of("other", "")),
            Map.entry("--until-compacted", TIMES),
            Map.entry("--cold", TIMES_ABOVE_ZERO),
            Map.entry("--kill-interval", TIMES_ABOVE_ZERO),
            Map.entry("--peer-election-timeout", TIMES_ABOVE_ZERO),
            Map.entry("--keys", COUNTS),
            Map.entry("--transfers", COUNTS),
            Map.entry("--kills", COUNTS),
            Map.entry("--peer-build", List.of("/no/such/directory", "")),
            Map.entry("--postgres-bin", List.of("/no/such/directory", "")),
            Map.entry("--report-dir", List.of("/no/such/directory", "")),
            Map.entry("--time-scale", List.of("0", "-1", "x", "")),
            Map.entry("--quorate-jvm-arg", List.of("")),
            Map.entry("--baseline-pack", COUNTS),
            Map.entry("--baseline-clients", COUNTS),
            Map.entry("--disturbance", List.of("fire", "")),
            Map.entry("--dir", List.of("/no/such/directory", "/etc/passwd", "")),
            Map.entry("--heap", List.of("0m", "-1m", "512", "much", "")),
            Map.entry("--jvm-arg", List.of("")),
            Map.entry("--json", FILES_TO_WRITE),
            Map.entry("--svg", FILES_TO_WRITE),
            Map.entry("--workload", List.of("/no/such/file", "pom.xml", "")),
            Map.entry("--param", List.of("no-value")),
            Map.entry("--node-setting", List.of("no-value", "memory=much", "memroy=1GiB", "dataDirectory=elsewhere")),
            Map.entry("--shard", NAMES),
            Map.entry("--workloads", List.of("e", "")),
            Map.entry("--html", FILES_TO_WRITE),
            Map.entry("--input", FILES_TO_READ),
            Map.entry("--id", List.of("7", "")),
            Map.entry("--outcome", List.of("slow", "")),
            Map.entry("--sort", List.of("size", "")),
            Map.entry("--route", NAMES),
            Map.entry("--commands", List.of("a b", "")),
            Map.entry("--queries", List.of("a b", "")),
            Map.entry("--outboxes", List.of("a b", "")),
            Map.entry("--was", FILES_TO_READ),
            Map.entry("--where", List.of("no-value")),
            Map.entry("--data-directory", List.of("/no/such/directory", "pom.xml", "target")),
            Map.entry("--config", FILES_TO_READ),
            Map.entry("--token-file", FILES_TO_READ),
            Map.entry("--hosts", List.of("a b", "here:7001", "n9=here", "n1=here", "")),
            Map.entry("--directory", List.of("/etc/passwd", "/etc")),
            Map.entry("--other-token-file", FILES_TO_READ),
            Map.entry("--other-tls-ca", FILES_TO_READ),
            Map.entry("--tls-ca", FILES_TO_READ));

    /** Any text is right, or what is wrong shows together with others only. */
    private static final Set<String> FREE = Set.of(
            "--index",
            "--count-by",
            "--archive",
            "--expect",
            "--set",
            "--add",
            "--drop",
            "--prefix",
            "--route-key",
            "--other-tls-cert",
            "--other-tls-key",
            "--tls-cert",
            "--tls-key");

    private static final Map<String, List<String>> BAD_PARAMETERS = Map.of(
            "SHARD",
            NAMES,
            "NODE",
            NAMES,
            "SLOT",
            NAMES,
            "ZONE",
            NAMES,
            "USE",
            List.of("hot", ""),
            "LSN",
            List.of("0", "x"),
            "KEY",
            List.of(""),
            "NAME",
            List.of("../up", "/root", "a b", ""),
            "ADDRESS",
            List.of(":7001", "here:0", "ftp://here:7001", "http://here", "a:1,,b:2"),
            "HOST:PORT",
            ADDRESSES);

    private static final Map<String, String> GOOD_PARAMETERS = Map.ofEntries(
            Map.entry("SHARD", "orders"),
            Map.entry("NODE", "n1"),
            Map.entry("SLOT", "billing"),
            Map.entry("ZONE", "rack-a"),
            Map.entry("USE", "spare"),
            Map.entry("on|off", "on"),
            Map.entry("LSN", "5"),
            Map.entry("DIR", "."),
            Map.entry("PLACE", "target/none"),
            Map.entry("ID", "orders-n2-5f3a9c01"),
            Map.entry("KEY", "k"),
            Map.entry("HOLDER", "shop"),
            Map.entry("LEVEL", "info"),
            Map.entry("NAME", "backup/monday"),
            Map.entry("FILE", "pom.xml"),
            Map.entry("ADDRESS", "127.0.0.1:1"),
            Map.entry("HOST:PORT", "127.0.0.1:1"),
            Map.entry("TABLE", "orders"),
            Map.entry("OUTBOX", "payments"),
            Map.entry("REQUEST", "Place"),
            Map.entry("JSON", "{}"),
            Map.entry("BUILD", "target/classes"),
            Map.entry("VALUE", "v"));

    /** What commands cannot do without, besides parameters. */
    private static final Map<String, List<String>> REQUIRED = Map.<String, List<String>>ofEntries(
            Map.entry("quorate node", List.of("--config", "pom.xml", "--check")),
            Map.entry("quorate shards skip", List.of("--lsn", "5", "--yes")),
            Map.entry("quorate nodes remove", List.of("--yes")),
            Map.entry("quorate backup delete", List.of("--number", "1", "--yes")),
            Map.entry("quorate recover", List.of("--lost", "n2", "--yes")),
            Map.entry("quorate topology apply", List.of("--yes")),
            Map.entry("quorate raid get", List.of("--save", "target/saved")),
            Map.entry("quorate certs token", List.of("--save", "target/saved")),
            Map.entry("quorate raid delete", List.of("--yes")),
            Map.entry("quorate slots drop", List.of("--yes")),
            Map.entry("quorate standby detach", List.of("--yes")),
            Map.entry("quorate archive stop", List.of("--yes")),
            Map.entry("quorate restore", List.of("--archive", "target")),
            Map.entry("quorate standby promote", List.of("--yes")),
            Map.entry("quorate standby switchover", List.of("--yes")),
            Map.entry("quorate shards split", List.of("--yes")),
            Map.entry("quorate shards trim", List.of("--yes")),
            Map.entry("quorate standby demote", List.of("--yes")),
            Map.entry("quorate standby arbiter remove", List.of("--yes")),
            Map.entry("quorate standby rejoin", List.of("--save", "target/saved", "--yes")),
            Map.entry("quorate log append", List.of("--input", "pom.xml")),
            Map.entry("quorate salvage read", List.of("--save", "target/saved")),
            Map.entry("quorate kv export", List.of("--save", "target/saved")),
            Map.entry("quorate tables export", List.of("--save", "target/saved")),
            Map.entry("quorate tables delete", List.of("--was", "pom.xml")),
            Map.entry("quorate tables import", List.of("--input", "pom.xml")),
            Map.entry("quorate kv load", List.of("--input", "pom.xml")),
            Map.entry("quorate conflicts resolve", List.of("--remove")),
            Map.entry("quorate kv cas", List.of("--expect-absent", "--remove")));

    /** Making it takes far longer than a refusal. */
    private static final CommandLine TREE = Main.commandLine();

    /** All bad values at the first command that has the option, one of them at each other. */
    static Stream<Arguments> badValues() {
        Set<String> met = new HashSet<>();
        return CommandTreeTest.everyCommand()
                .flatMap(line -> Stream.concat(badOptions(line, met), badParameters(line, met)));
    }

    private static List<String> some(Map<String, List<String>> values, String name, Set<String> met) {
        List<String> all = values.getOrDefault(name, List.of());
        return met.add(name) || all.isEmpty() ? all : all.subList(0, 1);
    }

    private static Stream<Arguments> badOptions(CommandLine line, Set<String> met) {
        return valueOptions(line)
                .flatMap(option -> some(BAD_OPTIONS, option.longestName(), met).stream()
                        .map(value -> Arguments.of(
                                line.getCommandSpec().qualifiedName(),
                                option.longestName(),
                                value,
                                args(line, option, value))));
    }

    private static Stream<Arguments> badParameters(CommandLine line, Set<String> met) {
        return line.getCommandSpec().positionalParameters().stream()
                .flatMap(parameter -> some(BAD_PARAMETERS, parameter.paramLabel(), met).stream()
                        // what begins with a dash is taken for an option
                        .filter(value -> !value.startsWith("-"))
                        .map(value -> Arguments.of(
                                line.getCommandSpec().qualifiedName(),
                                parameter.paramLabel(),
                                value,
                                args(line, parameter, value))));
    }

    private static Stream<OptionSpec> valueOptions(CommandLine line) {
        return line.getCommandSpec().options().stream()
                .filter(option -> option.arity().max() > 0 && !FREE.contains(option.longestName()));
    }

    private static List<String> args(CommandLine line, OptionSpec option, String value) {
        List<String> args = command(line);
        List<String> required =
                new ArrayList<>(REQUIRED.getOrDefault(line.getCommandSpec().qualifiedName(), List.of()));
        int own = required.indexOf(option.longestName());
        if (own >= 0) {
            required.subList(own, own + 2).clear();
        }
        args.addAll(required);
        line.getCommandSpec().positionalParameters().forEach(p -> args.add(GOOD_PARAMETERS.get(p.paramLabel())));
        args.add(option.longestName() + "=" + value);
        return args;
    }

    private static List<String> args(CommandLine line, PositionalParamSpec bad, String value) {
        List<String> args = command(line);
        args.addAll(REQUIRED.getOrDefault(line.getCommandSpec().qualifiedName(), List.of()));
        line.getCommandSpec()
                .positionalParameters()
                .forEach(p -> args.add(p == bad ? value : GOOD_PARAMETERS.get(p.paramLabel())));
        return args;
    }

    private static List<String> command(CommandLine line) {
        List<String> args =
                new ArrayList<>(List.of(line.getCommandSpec().qualifiedName().split(" ")));
        args.remove(0);
        return args;
    }

    @ParameterizedTest(name = "{0} {1}={2}")
    @MethodSource("badValues")
    void aValueThatCannotBeIsRefusedWithTheOptionsName(String command, String name, String value, List<String> args) {
        CommandRun run = CommandRun.in(TREE, args.toArray(String[]::new));
        assertThat(run.status()).as(args + " " + run).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err())
                .as(args.toString())
                .contains(name)
                .contains("quorate: ")
                .doesNotContain("Exception", "Connection refused");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void noOptionIsForgotten() {
        assertThat(CommandTreeTest.everyCommand()
                        .flatMap(OptionValuesTest::valueOptions)
                        .map(OptionSpec::longestName))
                .allMatch(BAD_OPTIONS::containsKey);
    }
}
