package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A process builds only the command that it runs. Users must not be able to tell. */
class PartialCommandTreeTest {
    private static final CommandLine WHOLE = Main.commandLine();

    static Set<String> names() {
        return WHOLE.getSubcommands().keySet();
    }

    @Test
    void otherCommandsAreNotBuilt() {
        assertThat(Main.commandLineFor("kv", "get", "orders", "status").getSubcommands())
                .containsOnlyKeys("kv");
    }

    @ParameterizedTest
    @MethodSource("names")
    void helpVersionAndErrorsAreThoseOfTheWholeTree(String name) {
        CommandLine partial = Main.commandLineFor(name);
        for (String option : new String[] {"--help", "--version", "--no-such-option"}) {
            assertThat(CommandRun.in(partial, name, option)).isEqualTo(CommandRun.in(WHOLE, name, option));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"completion", "statsu", "--timeout node status"})
    void whatNeedsTheOtherCommandsGetsThem(String line) {
        assertThat(Main.commandLineFor(line.split(" ")).getSubcommands()).containsOnlyKeys(names());
    }
}
