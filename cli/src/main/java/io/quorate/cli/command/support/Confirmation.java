package io.quorate.cli.command.support;

import io.quorate.cli.text.TerminalText;
import java.io.Console;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Asks before something is lost for good. */
public final class Confirmation {
    private final Optional<UnaryOperator<String>> terminal;

    /** @param terminal shows a question and returns what was typed, or null at the end; empty where nobody can be asked */
    Confirmation(Optional<UnaryOperator<String>> terminal) {
        this.terminal = terminal;
    }

    /** Of the terminal that the command runs at, if it does; with JSON as output nobody is asked. */
    public static Confirmation of(Output output) {
        return of(output.json());
    }

    /** The same for a command without that mixin. */
    public static Confirmation of(boolean printsJson) {
        Console console = printsJson ? null : System.console();
        return new Confirmation(
                Optional.ofNullable(console).map(c -> question -> c.readLine("%s", TerminalText.lines(question))));
    }

    /**
     * Returns if it was confirmed.
     *
     * @param given whether {@code --yes} was
     * @param loss what will be lost, as a sentence without its end
     * @throws CommandFailure if it was not
     */
    public void require(boolean given, String loss) {
        if (given) {
            return;
        }
        // newer JDKs have a console also where there is no terminal: it is at its end then
        String answer = terminal.map(ask -> ask.apply("If you continue, " + loss + ". Type 'yes' to go on: "))
                .orElse(null);
        if (answer == null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "if you continue, " + loss + "; repeat with --yes if that is wanted");
        }
        if (!answer.strip().equals("yes")) {
            throw new CommandFailure(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
    }

    /** As {@link #require}, but goes on if there is no terminal, because scripts have always run the command without {@code --yes}. */
    public void requireAtTerminal(boolean given, String loss) {
        Optional<String> answer = terminal.filter(ask -> !given)
                .map(ask -> ask.apply("If you continue, " + loss + ". Type 'yes' to go on: "));
        if (answer.filter(typed -> !typed.strip().equals("yes")).isPresent()) {
            throw new CommandFailure(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
    }
}
