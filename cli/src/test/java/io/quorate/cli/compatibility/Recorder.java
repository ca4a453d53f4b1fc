package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Runs commands, checks their exit status, and adds the fields of their answers to a snapshot. */
final class Recorder {
    private final CommandLine commands = Main.commandLine();
    private final Snapshot snapshot;
    private final Path directory;

    /** The directory replaces {@code @} in commands. */
    Recorder(Snapshot snapshot, Path directory) {
        this.snapshot = snapshot;
        this.directory = directory;
    }

    /** Polls on the calling thread, and ignores what the threads of nodes throw. */
    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    JsonNode run(String line) {
        return run(ExitCode.OK, line);
    }

    JsonNode run(ExitCode expected, String line) {
        return checkAndAdd(expected, line, answer -> true, CommandReply.of(line, directory));
    }

    /** Repeats a command until it ends as expected, and records only that answer. */
    void until(ExitCode expected, String line, Predicate<JsonNode> condition) {
        eventually().untilAsserted(() -> checkAndAdd(expected, line, condition, CommandReply.of(line, directory)));
    }

    private JsonNode checkAndAdd(ExitCode expected, String line, Predicate<JsonNode> condition, CommandReply answer) {
        assertThat(answer.status()).as("exit status of '%s': %s", line, answer).isEqualTo(expected.status());
        JsonNode json = answer.json();
        assertThat(condition.test(json)).as("answer of '%s': %s", line, json).isTrue();
        snapshot.add("exit " + nameOf(line) + ": " + answer.status());
        snapshot.addJson(nameOf(line), json);
        return json;
    }

    private String nameOf(String line) {
        CommandLine command = commands;
        for (String word : line.split(" ")) {
            if (!command.getSubcommands().containsKey(word)) {
                break;
            }
            command = command.getSubcommands().get(word);
        }
        return command.getCommandSpec().qualifiedName();
    }
}
