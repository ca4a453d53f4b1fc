package io.quorate.cli.compatibility;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Takes the snapshot of what needs no cluster: commands, flags, exit codes, environment variables and configuration keys. */
final class DeclaredInterface {
    /** A reference with a default, which the shell and picocli write alike. */
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(?:env:)?([A-Z][A-Z_]+):-");

    /** A key that resembles no known one, so that the error lists all that its section knows. */
    private static final String UNKNOWN = "zzzzzzzzzzzz";

    private static final Pattern KNOWN_KEYS =
            Pattern.compile("unknown key '(\\S*)" + UNKNOWN + "'[^:\\n]*: ([\\w, -]+)");

    private static final String NODE = "node: n1, listen: '127.0.0.1:7001', dataDirectory: n1, ";
    private static final String ACCESS_FILE = "{?, certificates: {?}, tokens: [{?}]}";
    private static final String NODE_FILE = "{?, tls: {?}, s3: {?}, limits: {?}, checkpoint: {?}}";
    private static final String TOPOLOGY_FILE = "{?, shards: {shard: {?}}, routes: {route: {?, ranges: [{?}]}}}";

    private DeclaredInterface() {}

    /** The launcher is the script {@code quorate} of the build on the class path. */
    static Snapshot take(Path launcher, Path directory) throws IOException {
        Snapshot snapshot = new Snapshot();
        addCommand(snapshot, "quorate", Main.commandLine());
        for (ExitCode code : ExitCode.values()) {
            snapshot.add("exit " + code.status() + ": " + code.label());
        }
        addVariables(snapshot, Files.readString(launcher), "the launcher");
        Path sourced = launcher.resolveSibling("cli/src/dist/libexec/jvm.sh");
        if (Files.exists(sourced)) {
            addVariables(snapshot, Files.readString(sourced), "the launcher");
        }
        addKeys(snapshot, "node", NODE_FILE, "node --check --config", directory);
        addKeys(snapshot, "topology", TOPOLOGY_FILE, "topology validate", directory);
        addValues(snapshot, "preset", List.of("lan", "many-shards"), directory);
        addValues(snapshot, "membership", List.of("lan", "wan"), directory);
        addAccessKeys(snapshot, directory);
        return snapshot;
    }

    private static void addValues(Snapshot snapshot, String key, List<String> values, Path directory)
            throws IOException {
        for (String value : values) {
            Files.writeString(directory.resolve("value.yaml"), "{" + NODE + key + ": " + value + "}");
            if (CommandReply.of("node --check --config @/value.yaml", directory).status() == 0) {
                snapshot.add("key node: " + key + " takes " + value);
            }
        }
    }

    /** The access file is read only through the file of a node that has mutual TLS. */
    private static void addAccessKeys(Snapshot snapshot, Path directory) throws IOException {
        CommandReply.of("certs init @/certs --nodes n1", directory);
        Files.writeString(directory.resolve("access.yaml"), ACCESS_FILE.replace("?", UNKNOWN + ": 1"));
        String tls = "tls: {certificate: certs/n1.crt, key: certs/n1.key, ca: certs/ca.crt}";
        addKeys(
                snapshot,
                "access",
                "{" + NODE + tls + ", accessFile: access.yaml}",
                "node --check --config",
                directory);
    }

    /** Adds a command and its subcommands, under each of their names. */
    static void addCommand(Snapshot snapshot, String name, CommandLine command) {
        snapshot.add("command " + name);
        for (OptionSpec option : command.getCommandSpec().options()) {
            addFlag(snapshot, name, option);
        }
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            String position = "argument " + (parameter.index().min() + 1);
            snapshot.add("command " + name + ": " + position);
            addRules(snapshot, name, position, parameter);
        }
        command.getSubcommands().forEach((word, subcommand) -> addCommand(snapshot, name + " " + word, subcommand));
    }

    private static void addFlag(Snapshot snapshot, String command, OptionSpec option) {
        for (String name : option.names()) {
            String flag = "flag " + command + ": " + name;
            if (option.arity().min() == 0) {
                snapshot.add(flag);
            }
            if (option.arity().contains(1)) {
                snapshot.add(flag + " VALUE");
            }
            if (option.isMultiValue()) {
                snapshot.add(flag + " may be repeated");
            }
            if (!option.splitRegex().isEmpty()) {
                snapshot.add(flag + " takes a list separated by '" + option.splitRegex() + "'");
            }
            if (!name.startsWith("--")) {
                List.of(option.names()).stream()
                        .filter(other -> other.startsWith("--"))
                        .forEach(other -> snapshot.add(flag + " is " + other));
            }
        }
        addRules(snapshot, command, option.longestName(), option);
        addVariables(snapshot, String.valueOf(option.defaultValueString(false)), option.longestName());
    }

    private static void addRules(Snapshot snapshot, String command, String name, ArgSpec argument) {
        if (argument.required() && argument.group() == null) {
            snapshot.add(Snapshot.REQUIRED + command + ": " + name);
        }
        if (argument.completionCandidates() != null) {
            argument.completionCandidates()
                    .forEach(value -> snapshot.add("value " + command + ": " + name + " "
                            + value.toLowerCase(Locale.ROOT).replace('_', '-')));
        }
    }

    private static void addVariables(Snapshot snapshot, String text, String reader) {
        VARIABLE.matcher(text).results().forEach(name -> snapshot.add("variable " + name.group(1) + ": " + reader));
    }

    /** Puts an unknown key into every section of a file, and reads the known ones from the error. */
    private static void addKeys(Snapshot snapshot, String kind, String file, String command, Path directory)
            throws IOException {
        Files.writeString(directory.resolve("probe.yaml"), file.replace("?", UNKNOWN + ": 1"));
        String error = CommandReply.of(command + " @/probe.yaml", directory)
                .json()
                .at("/error/message")
                .asString();
        Matcher section = KNOWN_KEYS.matcher(error);
        if (!section.find()) {
            throw new AssertionError("the error for an unknown key no longer matches " + KNOWN_KEYS + ": " + error);
        }
        do {
            for (String key : section.group(2).split(", ")) {
                snapshot.add("key " + kind + ": " + section.group(1) + key);
            }
        } while (section.find());
    }
}
