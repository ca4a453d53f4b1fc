package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.OnShards;
import io.quorate.cli.node.DurationText;
import io.quorate.topology.ShardId;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows or sets the lifetime of a shard's idempotency keys. */
@Command(
        name = "idempotency",
        description = {
            "Shows or sets how long a shard keeps idempotency keys.",
            "",
            "A repeat within the lifetime changes nothing, and a later one may be applied again. The lifetime is 24 hours until"
                    + " you set another, which needs feature level 14. It is an entry of the shard's log, so standbys, restores and"
                    + " both halves of a split have it too.",
            "",
            "A new lifetime also applies to the stored keys. A shorter one frees disk space, and asks first, because"
                    + " forgotten keys do not come back."
        },
        footer = {
            "  quorate shards idempotency orders",
            "  quorate shards idempotency orders --lifetime 7d",
            "  quorate shards idempotency orders --lifetime 1h --yes"
        })
final class ShardsIdempotencyCommand extends OnShards {
    private record Json(ShardId shard, long lifetimeMillis) {}

    @Option(
            names = "--lifetime",
            paramLabel = "DURATION",
            converter = Converters.Lifetime.class,
            description = "The new lifetime, from 1m to 90d. Default: show the present one.")
    private Duration lifetime;

    @Option(names = "--yes", description = "Do not ask before shortening the lifetime.")
    private boolean confirmed;

    @Override
    public void run() {
        Duration present = ask(admin -> admin.idempotencyLifetime(shard()));
        if (lifetime == null) {
            print(present);
            return;
        }
        if (lifetime.compareTo(present) < 0) {
            Confirmation.of(output())
                    .require(
                            confirmed,
                            "shard " + shard() + " will forget its idempotency keys after " + describe(lifetime)
                                    + " instead of " + describe(present) + ", and may apply a later repeat again");
        }
        print(ask(admin -> admin.setIdempotencyLifetime(shard(), lifetime)));
    }

    private void print(Duration inForce) {
        printResult(
                new Json(shard(), inForce.toMillis()),
                "shard " + shard() + " keeps idempotency keys for " + describe(inForce));
    }

    private static String describe(Duration time) {
        long days = time.toDays();
        return days > 1 && time.equals(Duration.ofDays(days)) ? days + "d" : DurationText.format(time);
    }
}
