package io.quorate.cli.command;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.demo.DemoProgress;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** When a demonstration gives up. A mixin. */
final class DemoTimeout {
    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description =
                    "A limit for the whole run; a bare number is seconds. Default: none, but it gives up after 3m without progress.")
    private Duration limit;

    DemoProgress watch(Output output) {
        return new DemoProgress(Optional.ofNullable(limit), output::progress, System::nanoTime);
    }
}
