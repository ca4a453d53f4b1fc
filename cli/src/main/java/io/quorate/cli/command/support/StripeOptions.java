package io.quorate.cli.command.support;

import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import picocli.CommandLine.Option;

/** How a file is striped. A mixin. */
public final class StripeOptions {
    @Option(
            names = "--redundancy",
            paramLabel = "FORM",
            defaultValue = "raid6:4+2",
            description = "As 'quorate raid --help' lists them. Default: ${DEFAULT-VALUE}")
    private Redundancy redundancy;

    @Option(
            names = "--chunk",
            paramLabel = "SIZE",
            defaultValue = "1MiB",
            converter = Converters.ChunkSize.class,
            description = "What a node holds of a stripe: 4KiB to 2MiB. Default: ${DEFAULT-VALUE}")
    private int chunkBytes;

    public StripeForm form() {
        return new StripeForm(redundancy, chunkBytes);
    }
}
