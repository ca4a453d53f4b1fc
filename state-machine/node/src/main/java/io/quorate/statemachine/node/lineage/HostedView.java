package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** A Raft or Paxos replica as the lineage reads it. */
public record HostedView(ManagedShard replica) implements ShardView {
    /** A standby that has heard its primary within this time still has one. */
    private static final Duration RECENTLY = Duration.ofSeconds(5);

    /** Returns nothing for a gossip replica, which has no single log. */
    public static Optional<ShardView> ofAny(ManagedShard replica) {
        return replica.ordering() == Ordering.TOTAL ? Optional.of(new HostedView(replica)) : Optional.empty();
    }

    @Override
    public FamilyMember member() {
        return FamilyMember.of(replica.descriptor(), replica.shipping().standing());
    }

    @Override
    public boolean leads() {
        return replica.status().leads();
    }

    @Override
    public boolean isReady() {
        return replica.shipping().fencing().readyEpoch().isPresent();
    }

    @Override
    public boolean hasLeader() {
        return replica.status().leader().isPresent();
    }

    @Override
    public boolean lacksLease() {
        return replica.shipping().fencing().isFenced();
    }

    @Override
    public boolean hearsPrimary() {
        return replica.shipping()
                .silence()
                .filter(silence -> silence.compareTo(RECENTLY) < 0)
                .isPresent();
    }

    @Override
    public int voters() {
        return DeclaredVoters.among(replica.status().peers());
    }

    @Override
    public boolean hasFiles() {
        return UserFiles.hasAny(replica.objects());
    }

    @Override
    public Set<String> slots() {
        return replica.slots().stream().map(status -> status.slot().name()).collect(Collectors.toSet());
    }

    @Override
    public List<Receiver> receivers() {
        return replica.slots().stream()
                .map(status -> status.slot().target())
                .filter(target -> !target.isEmpty() && !ArchiveTarget.isOne(target))
                .map(target -> receiverOf(ShipTarget.parse(target)))
                .toList();
    }

    @Override
    public Optional<UUID> newSecret() {
        return replica.status().versions().featureLevel() >= VersionSupport.SERVICES
                ? Optional.of(UUID.randomUUID())
                : Optional.empty();
    }

    Receiver receiverOf(ShipTarget target) {
        return new Receiver(target.shard().orElse(replica.descriptor().shard()), target.addresses());
    }
}
