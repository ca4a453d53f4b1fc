package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;
import static io.quorate.statemachine.node.ops.NodeOperations.await;

import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** A node's part in changing a shard's members. The lock keeps a gossip replica from being added between a check and a deletion. */
final class ReplicaOperations {

    /** Shorter than the timeout of the call. */
    private static final Duration RETIRE_TIMEOUT = Duration.ofSeconds(3);

    private final Function<Optional<PeerId>, ShardHost> host;

    /** @param host checks that a request is meant for this node */
    ReplicaOperations(Function<Optional<PeerId>, ShardHost> host) {
        this.host = host;
    }

    synchronized CompletableFuture<Empty> configure(MemberOps.Announce request) {
        return group(request).configure(request.roster()).thenApply(done -> EMPTY);
    }

    CompletableFuture<Empty> handOver(MemberOps.Announce request, Duration timeout) {
        return group(request).handOver(request.roster(), timeout).thenApply(done -> EMPTY);
    }

    /** Deletes a removed replica once a member has its writes. If that cannot be confirmed, the replica is set aside. */
    synchronized ShardOps.Closed drop(MemberOps.Drop request, Function<Optional<Warrant>, ShardOps.Closed> close) {
        ShardDescriptor shard = request.descriptor();
        Optional<MultiMasterGroup> group =
                find(request.peer(), shard.shard(), shard.generation().value());
        if (group.filter(open -> open.joinedVersion() >= request.joinedBefore()).isPresent()) {
            throw new AdminException(AdminError.MEMBERS_CHANGED, "the node has been added to the shard again");
        }
        Optional<String> unconfirmed = group.isPresent()
                ? retire(group.get(), request.roster())
                : Optional.of("the replica was closed when it was removed");
        if (unconfirmed.isEmpty()
                && host.apply(request.peer()).find(shard.shard()).orElse(null) instanceof MultiMasterReplica replica) {
            host.apply(request.peer()).handedOver(replica);
        }
        if (unconfirmed.isPresent()) {
            try {
                host.apply(request.peer()).setAside(shard, unconfirmed.get());
            } catch (IOException e) {
                throw new UncheckedIOException("the removed replica cannot be set aside: " + e.getMessage(), e);
            }
        }
        return close.apply(unconfirmed.isEmpty() ? Optional.of(Warrant.handedOver()) : Optional.empty());
    }

    /** Returns why the replica may still have the only copy of a write. */
    private static Optional<String> retire(MultiMasterGroup group, ReplicaRoster current) {
        try {
            group.retire(current, RETIRE_TIMEOUT).join();
            return Optional.empty();
        } catch (CompletionException e) {
            String why = e.getCause().getMessage();
            Fate fate = e.getCause() instanceof MembershipException failure ? failure.fate() : Fate.PASSING;
            return switch (fate) {
                case MEMBERS_CHANGED -> throw new AdminException(AdminError.MEMBERS_CHANGED, why);
                case BUSY, PASSING -> throw new AdminException(AdminError.BEHIND, why);
                case REFUSED, INDETERMINATE -> Optional.of(why);
            };
        }
    }

    private MultiMasterGroup group(MemberOps.Announce request) {
        return find(request.peer(), request.shard(), request.generation())
                .orElseThrow(() -> new AdminException(
                        AdminError.UNKNOWN_SHARD, "no such gossip shard '" + request.shard() + "' on this node"));
    }

    private Optional<MultiMasterGroup> find(Optional<PeerId> peer, ShardId shard, long generation) {
        return host.apply(peer)
                .find(shard)
                .filter(replica -> replica.descriptor().generation().value() == generation)
                .filter(MultiMasterReplica.class::isInstance)
                .map(replica -> ((MultiMasterReplica) replica).group());
    }

    static Peer putPeer(ShardHost host, ManagedShard shard, MemberOps.Put request, Duration timeout) {
        Peer peer = request.peer();
        if (!request.engine().equals(shard.descriptor().consensus())) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "shard " + shard.descriptor().shard() + " has consensus engine "
                            + shard.descriptor().consensus()
                            + ", which the caller did not name; repeat this with a newer 'quorate' command");
        }
        EntryOperations.checkTold(host, shard.descriptor().groupId(), request.told());
        await(
                "change of members",
                ExpectedMembers.check(request.expected(), shard.descriptor())
                        .map(expected -> shard.membership().put(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().put(peer, timeout)));
        return peer;
    }

    static MemberOps.Removed removePeer(ManagedShard shard, MemberOps.Remove request, Duration timeout) {
        PeerId peer = request.peer();
        await(
                "removal",
                ExpectedMembers.check(request.expected(), shard.descriptor())
                        .map(expected -> shard.membership().remove(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().remove(peer, timeout)));
        return new MemberOps.Removed(peer);
    }

    static MemberOps.Leader transfer(ManagedShard shard, MemberOps.Transfer request, Duration timeout) {
        await("transfer", shard.membership().transferLeadership(request.target(), timeout));
        return new MemberOps.Leader(request.target());
    }
}
