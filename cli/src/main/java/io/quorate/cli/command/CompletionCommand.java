package io.quorate.cli.command;

import io.quorate.cli.command.support.Output;
import java.util.Map;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the completion script. */
@Command(
        name = "completion",
        description = {
            "Prints a completion script for bash and zsh.",
            "",
            "The shell must find the command as 'quorate': put it on the PATH, for example with"
                    + " ln -s \"$PWD/quorate\" ~/.local/bin/quorate",
            "",
            "In bash, the first example lasts for one session. The second is permanent, and needs the package"
                    + " bash-completion.",
            "In zsh, put the first example into ~/.zshrc, after 'autoload -U +X compinit && compinit; autoload -U +X"
                    + " bashcompinit && bashcompinit'.",
            "After an upgrade of Quorate, print it again."
        },
        footer = {
            "  source <(quorate completion)",
            "  quorate completion > ~/.local/share/bash-completion/completions/quorate"
        })
final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Override
    public void run() {
        CommandLine root = spec.root().commandLine();
        String script = AutoComplete.bash(root.getCommandName(), root);
        output.print(Map.of("script", script), script);
    }
}
