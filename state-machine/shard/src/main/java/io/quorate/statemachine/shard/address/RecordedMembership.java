package io.quorate.statemachine.shard.address;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.log.Membership;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Callers name members at their current addresses, and an engine compares them with its configuration. This puts the recorded
 * addresses back, so that a move does not look like a change of members.
 */
public record RecordedMembership(ConsensusGroup group, AddressBook book) implements Membership {
    private Peer recorded(Peer peer) {
        return group.peers().stream()
                .map(member -> member.withRole(peer.role()))
                .filter(member -> book.locate(member).equals(peer))
                .findFirst()
                .orElse(peer);
    }

    private Set<Peer> recorded(Set<Peer> peers) {
        return peers.stream().map(this::recorded).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Duration timeout) {
        return group.membership().put(recorded(peer), timeout);
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Set<Peer> expected, Duration timeout) {
        return group.membership().put(recorded(peer), recorded(expected), timeout);
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Duration timeout) {
        return group.membership().remove(peer, timeout);
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Set<Peer> expected, Duration timeout) {
        return group.membership().remove(peer, recorded(expected), timeout);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout) {
        return group.membership().transferLeadership(target, timeout);
    }
}
