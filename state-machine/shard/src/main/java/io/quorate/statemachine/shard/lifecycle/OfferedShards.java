package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;

/** Which shards a host may serve at all, whatever is on its disk. */
final class OfferedShards {
    private OfferedShards() {}

    /** @throws IllegalArgumentException if it has no such application */
    static void check(HostSettings config, HostDirectory directory, ShardDescriptor descriptor) throws IOException {
        if (!descriptor.cluster().equals(directory.cluster())) {
            throw new IOException("shard " + descriptor.shard() + " is of cluster " + descriptor.cluster()
                    + ", this node is of " + directory.cluster());
        }
        config.newApplication(descriptor.application());
    }

    /** Refuses a stored shard whose application is gone, before an engine opens anything. */
    static void checkStored(HostSettings config, ShardDescriptor descriptor) throws IOException {
        try {
            config.newApplication(descriptor.application());
        } catch (IllegalArgumentException e) {
            throw new IOException("shard " + descriptor.shard() + " cannot be opened: " + e.getMessage(), e);
        }
    }

    static void checkFounder(PeerId self, ShardDescriptor descriptor) throws IOException {
        if (descriptor.peers().stream().noneMatch(peer -> peer.id().equals(self))) {
            throw new IOException(
                    self + " is not a member of shard " + descriptor.shard() + " and cannot bootstrap it");
        }
        if (descriptor.peers().stream().anyMatch(peer -> !peer.role().holdsData())) {
            throw new IOException(
                    "shard " + descriptor.shard() + " cannot be bootstrapped with a witness; add that afterwards");
        }
    }

    /** A replica is a witness, or none, from its first moment to its last. */
    static void checkSameKind(PeerId self, ShardDescriptor begun, ShardDescriptor wanted) throws IOException {
        if (!begun.consensus().equals(wanted.consensus())) {
            throw new IOException(self + " has begun shard " + begun.shard() + " with consensus " + begun.consensus()
                    + ", not " + wanted.consensus());
        }
        boolean witness = begun.isWitness(self);
        if (witness != wanted.isWitness(self)) {
            throw new IOException(self + " has begun it " + (witness ? "as a witness" : "with data")
                    + "; take it out first with 'quorate peers remove " + begun.shard() + " "
                    + self.node() + "'");
        }
    }
}
