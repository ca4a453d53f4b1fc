package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.verdict.MetadataRedundancy;

/** Warns of a metadata shard that no node's loss leaves whole. */
final class MetadataVoters {

    private MetadataVoters() {}

    static void warn(int voters, Output output) {
        MetadataRedundancy.riskOf(voters)
                .ifPresent(risk -> output.note(
                        "warning: " + risk + "; add voters with 'quorate peers add meta HOST:PORT' until it has "
                                + MetadataRedundancy.ENOUGH));
    }
}
