package io.quorate.cli.command;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.manual.ManualPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates the reference parts of docs/cli.md from the command tree, and compares the page with them. */
class CliReferenceTest {
    private static final ManualPage PAGE = ManualPage.of("docs/cli.md");
    private static final Set<String> UNIVERSAL = Set.of("--help", "--version", "--json");

    /** Options that most commands share, and that the page therefore lists once. */
    private final List<String> connectionRows = CommandSpec.forAnnotatedObject(new ClusterOptions()).options().stream()
            .map(CliReferenceTest::row)
            .toList();

    @Test
    void thePageListsEveryExitCode() throws IOException {
        String rows = Arrays.stream(ExitCode.values())
                .map(code -> "| " + code.status() + " | `" + code.label() + "` | " + code.meaning() + " |\n")
                .collect(Collectors.joining());

        PAGE.assertGenerated("exit codes", "| exit code | JSON `kind` | meaning |\n|---|---|---|\n" + rows);
    }

    @Test
    void thePageListsEveryCommandAndOption() throws IOException {
        List<CommandSpec> commands = subcommands(Main.commandLine().getCommandSpec());
        StringBuilder text = new StringBuilder("| command | purpose |\n|---|---|\n");
        for (CommandSpec command : commands) {
            text.append("| [`%1$s`](#quorate-%1$s) | %2$s |\n".formatted(command.name(), summary(command)));
        }
        text.append("\n### Connection options\n\nCommands that show `[CONNECTION]` take these options.\n");
        text.append(table(connectionRows));
        List<String> shared = sharedRows(commands);
        text.append("\n### Shared arguments\n\nThese apply wherever a command lists them without describing them.\n");
        text.append(table(shared));
        commands.forEach(command -> describe(command, "###", shared, text));

        PAGE.assertGenerated("commands", text.toString());
    }

    /** The rows that several commands have. A label with several meanings is shared only in its most frequent one. */
    private List<String> sharedRows(List<CommandSpec> commands) {
        List<String> all =
                commands.stream().flatMap(CliReferenceTest::rowsBelow).toList();
        Map<String, String> byLabel = new TreeMap<>();
        all.stream()
                .filter(row -> Collections.frequency(all, row) > 1 && !connectionRows.contains(row))
                .sorted(Comparator.comparingInt(row -> -Collections.frequency(all, row)))
                .forEach(row -> byLabel.putIfAbsent(row.split("`")[1], row));
        return List.copyOf(byLabel.values());
    }

    private static Stream<String> rowsBelow(CommandSpec command) {
        return Stream.concat(rows(command), subcommands(command).stream().flatMap(CliReferenceTest::rowsBelow));
    }

    private static Stream<String> rows(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options(command).stream())
                .map(CliReferenceTest::row);
    }

    private static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden())
                .filter(option -> !UNIVERSAL.contains(option.longestName())
                        || option.arity().max() > 0)
                .toList();
    }

    private void describe(CommandSpec command, String heading, List<String> shared, StringBuilder text) {
        List<OptionSpec> options = options(command);
        List<String> rows = new ArrayList<>(rows(command).toList());
        boolean connects = rows.containsAll(connectionRows);
        if (connects) {
            rows.removeAll(connectionRows);
        }
        text.append("\n%s %s\n\n".formatted(heading, command.qualifiedName()));
        if (!rows.isEmpty() || subcommands(command).isEmpty()) {
            text.append("`%s%s`\n\n".formatted(synopsis(command, options, rows), connects ? " [CONNECTION]" : ""));
        }
        rows.removeAll(shared);
        text.append(summary(command)).append('\n').append(table(rows));
        String sharedOptions = options.stream()
                .filter(option -> shared.contains(row(option)))
                .map(option -> "`" + label(option) + "`")
                .collect(Collectors.joining(", "));
        if (!sharedOptions.isEmpty()) {
            text.append("\n[Shared options](#shared-arguments): %s.\n".formatted(sharedOptions));
        }
        subcommands(command).forEach(subcommand -> describe(subcommand, "####", shared, text));
    }

    /** The name, the parameters and the required options; {@code [OPTIONS]} stands for the rest of the rows. */
    private static String synopsis(CommandSpec command, List<OptionSpec> options, List<String> rows) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            words.add(parameter.arity().min() > 0 ? label(parameter) : "[" + label(parameter) + "]");
        }
        options.stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> words.add(label(option)));
        if (rows.size() > words.size() - 1) {
            words.add("[OPTIONS]");
        }
        return String.join(" ", words);
    }

    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .toList();
    }

    private static String summary(CommandSpec command) {
        return markdown(command.usageMessage().description()[0]);
    }

    private static String table(List<String> rows) {
        return rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + String.join("", rows);
    }

    private static String row(ArgSpec argument) {
        return "| `" + label(argument).replace("|", "\\|") + "` | " + markdown(String.join(" ", argument.description()))
                + " |\n";
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names());
            if (option.arity().max() == 0) {
                return names;
            }
            return names + (option.arity().min() == 0 ? " [" + option.paramLabel() + "]" : " " + option.paramLabel());
        }
        return argument.paramLabel();
    }

    /** Escapes what Markdown would interpret, and shows the commands that a help text quotes as code. */
    private static String markdown(String help) {
        return help.replace("%n", " ")
                .replaceAll("[\\\\|*<]", "\\\\$0")
                .replaceAll("'(quorate [^'\\\\]*)'", "`$1`")
                .strip();
    }
}
