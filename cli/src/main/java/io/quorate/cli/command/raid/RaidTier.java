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
            "Stores the older part of a shard's log in stripes, instead of a copy on every member.",
            "",
            "This applies to the log that slots, standbys or an archive retain, and is transparent to readers. Members"
                    + " delete their copies at the next checkpoint after all chunks are durable. The newest segments, of about"
                    + " 64 MiB each, stay as copies."
        },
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

    @Option(names = "--off", description = "Stop moving segments; those already striped stay so.")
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
