package io.quorate.cli.command;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.manual.ManualPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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
    private final List<String> connectionOptions =
            CommandSpec.forAnnotatedObject(new ClusterOptions()).options().stream()
                    .map(CliReferenceTest::optional)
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
        StringBuilder text = new StringBuilder();
        text.append(
                "`[CONNECTION]` stands for these options:\n\n`%s`\n".formatted(String.join(" ", connectionOptions)));
        subcommands(Main.commandLine().getCommandSpec()).forEach(command -> describe(command, text));

        PAGE.assertGenerated("commands", text.toString());
    }

    private static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden())
                .filter(option -> !UNIVERSAL.contains(option.longestName())
                        || option.arity().max() > 0)
                .toList();
    }

    private void describe(CommandSpec command, StringBuilder text) {
        text.append("\n### %s\n\n%s\n\n```\n".formatted(command.qualifiedName(), summary(command)));
        appendSynopses(command, text);
        text.append("```\n");
    }

    private void appendSynopses(CommandSpec command, StringBuilder text) {
        List<String> words = new ArrayList<>(arguments(command));
        if (subcommands(command).isEmpty() || !words.isEmpty()) {
            words.add(0, command.qualifiedName().substring("quorate ".length()));
            text.append(String.join(" ", words)).append('\n');
        }
        subcommands(command).forEach(subcommand -> appendSynopses(subcommand, text));
    }

    /** The parameters and the names of all options. Their values and meanings are left to {@code --help}. */
    private List<String> arguments(CommandSpec command) {
        List<String> words = new ArrayList<>();
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            words.add(parameter.arity().min() > 0 ? label(parameter) : "[" + label(parameter) + "]");
        }
        List<OptionSpec> options = options(command);
        boolean connects =
                options.stream().map(CliReferenceTest::optional).toList().containsAll(connectionOptions);
        for (OptionSpec option : options) {
            if (!connects || !connectionOptions.contains(optional(option))) {
                words.add(option.required() && option.group() == null ? label(option) : optional(option));
            }
        }
        if (connects) {
            words.add("[CONNECTION]");
        }
        return words;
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

    private static String optional(OptionSpec option) {
        return "[" + option.longestName() + "]";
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
