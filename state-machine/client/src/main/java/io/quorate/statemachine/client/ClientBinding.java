package io.quorate.statemachine.client;

import io.quorate.statemachine.client.core.SeedPoll;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The one cluster that a client talks to: the configured one, or else the one that its seeds name. The choice is final, and so is the
 * refusal of seeds that name several. Owned by the client's thread, except for {@link #cluster}.
 */
final class ClientBinding {
    private final SeedPoll poll;
    private volatile Optional<ClusterId> cluster;
    private Optional<String> mix = Optional.empty();

    ClientBinding(ClientConfig config) {
        this.poll = new SeedPoll(config.seeds());
        this.cluster = config.cluster();
    }

    Optional<ClusterId> cluster() {
        return cluster;
    }

    /** Why the client serves no request; empty unless its seeds belong to different clusters. */
    Optional<String> mix() {
        return mix;
    }

    /** Whether the seeds' answers are still being collected. */
    boolean isOpen() {
        return cluster.isEmpty() && mix.isEmpty();
    }

    /** Records a seed's answer; returns true for the first, which starts the grace period. */
    boolean answered(String seed, ClusterId its, List<Peer> members, long nowNanos) {
        boolean first = poll.deadlineNanos().isEmpty();
        poll.answered(seed, its, members.stream().map(Peer::address).toList(), nowNanos);
        return first;
    }

    void unreachable(String seed) {
        poll.abstained(seed);
    }

    /** Ends the poll if it is over; returns true only from the call that ends it. */
    boolean decide(long nowNanos) {
        if (!isOpen() || !poll.isOver(nowNanos)) {
            return false;
        }
        cluster = poll.cluster();
        mix = cluster.isPresent() ? Optional.empty() : Optional.of(poll.describeMix());
        return true;
    }

    /** Why a node of this cluster must not be used; empty if it may, or if that is not decided yet. */
    Optional<String> objection(String address, ClusterId its) {
        return cluster.filter(wanted -> !wanted.equals(its))
                .map(wanted -> SeedPoll.describeForeign(address, its, wanted));
    }
}
