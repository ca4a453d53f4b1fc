package io.quorate.cli.command.support;

import io.quorate.statemachine.cluster.ship.Batching;
import java.time.Duration;
import picocli.CommandLine.Option;

/** When entries leave for a standby. A mixin. */
public final class BatchOptions {
    @Option(
            names = "--batch-entries",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "Entries in a batch, at most; up to " + Batching.MOST_ENTRIES
                    + ". Default: ${DEFAULT-VALUE} entries")
    private int entries = Batching.DEFAULT.entries();

    @Option(
            names = "--batch-bytes",
            paramLabel = "BYTES",
            converter = Converters.Size.class,
            description =
                    "Bytes in a batch, at most; up to " + Batching.MOST_BYTES + ". Default: ${DEFAULT-VALUE} bytes")
    private int bytes = Batching.DEFAULT.bytes();

    @Option(
            names = "--linger",
            paramLabel = "TIME",
            defaultValue = "0ms",
            converter = Converters.TimeOrNone.class,
            description =
                    "How long an entry waits for its batch to fill, up to 5s; a bare number is seconds. Waiting saves requests"
                            + " and improves compression, but adds lag. Default: ${DEFAULT-VALUE}")
    private Duration linger;

    public Batching batching() {
        try {
            return new Batching(entries, bytes, linger);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }
}
