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
            description =
                    "raid0:K, raid1:COPIES, raid10:KxCOPIES, raid5:K+1, raid6:K+2 or rs:K+M. Default: ${DEFAULT-VALUE}")
    private Redundancy redundancy;

    @Option(
            names = "--chunk",
            paramLabel = "SIZE",
            defaultValue = "1MiB",
            converter = Converters.ChunkSize.class,
            description = "The size of each node's part of a stripe: 4KiB to 2MiB. Default: ${DEFAULT-VALUE}")
    private int chunkBytes;

    public StripeForm form() {
        return new StripeForm(redundancy, chunkBytes);
    }
}
