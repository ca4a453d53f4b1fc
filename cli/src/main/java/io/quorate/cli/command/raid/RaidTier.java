package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.StripeOptions;
import io.quorate.wal.stripe.TierPolicy;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Moves cold log to stripes. */
@Command(
        name = "tier",
        description = {
            "Lets the old part of a shard's log lie in stripes instead of copies on all members.",
            "",
            "It concerns the log that slots, standbys or an archive hold back. Who reads it notices nothing; members let go of their copies"
                    + " with the next checkpoint, once all chunks are durable. The newest segments, of some 64 MiB each, stay as copies."
        },
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footerHeading = "%nExamples:%n",
        footer = {"  quorate raid tier orders --redundancy raid6:4+2 --copies 1GiB", "  quorate raid tier orders --off"
        })
final class RaidTier extends OnObjects implements Runnable {
    @Mixin
    private StripeOptions stripes;

    @Option(
            names = "--copies",
            paramLabel = "SIZE",
            defaultValue = "256MiB",
            converter = Converters.Pace.class,
            description = "How much of the newest log stays as copies. Default: ${DEFAULT-VALUE}")
    private long keepBytes;

    @Option(names = "--off", description = "Move no more; what lies in stripes stays there.")
    private boolean off;

    @Override
    public void run() {
        Optional<TierPolicy> policy = off ? Optional.empty() : Optional.of(new TierPolicy(stripes.form(), keepBytes));
        policy.ifPresent(wanted -> warnOfVoters(wanted.form().redundancy()));
        objects(store -> {
            store.tier(policy);
            return store;
        });
        output().print(
                        Map.of("shard", shard().value(), "tiering", !off),
                        off
                                ? "no more log of shard " + shard() + " moves to stripes"
                                : "log of shard " + shard() + " moves to stripes as "
                                        + stripes.form().redundancy() + ", but for the newest "
                                        + Amount.size(keepBytes));
    }
}
