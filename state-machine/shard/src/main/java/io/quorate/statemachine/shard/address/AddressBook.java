package io.quorate.statemachine.shard.address;

import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Where the peers of this node's cluster are now. {@link AddressExchange} fills it. Any thread may read it, without blocking. */
public final class AddressBook {
    /** Claims of further peers are ignored, so those keep their recorded addresses. */
    static final int MAX_PEERS = 10_000;

    private final Map<PeerId, AddressClaim> claims = new ConcurrentHashMap<>();
    private final AtomicLong revision = new AtomicLong();

    private volatile boolean moving;

    /** Returns true if this process has taken a new address, and no other node has accepted that yet. It may be an image of one that runs. */
    public boolean isMoving() {
        return moving;
    }

    void setMoving(boolean unaccepted) {
        moving = unaccepted;
    }

    /** Returns a peer's current address, or the recorded one if no other is known. */
    public String addressOf(PeerId peer, String recorded) {
        AddressClaim claim = claims.get(peer);
        return claim == null ? recorded : claim.address();
    }

    /** Returns the peer at its current address. */
    public Peer locate(Peer peer) {
        String address = addressOf(peer.id(), peer.address());
        return address.equals(peer.address()) ? peer : new Peer(peer.id(), address, peer.role());
    }

    /** Returns the peers at their current addresses; the same list if none has moved. */
    public List<Peer> locate(List<Peer> peers) {
        for (Peer peer : peers) {
            if (locate(peer) != peer) {
                return peers.stream().map(this::locate).toList();
            }
        }
        return peers;
    }

    /** Returns the nodes whose last known address this is. There are several if one has taken it while another is down. */
    public Set<NodeId> nodesAt(String address) {
        return claims.values().stream()
                .filter(claim -> !claim.isRemoved() && claim.address().equals(address))
                .map(claim -> claim.peer().node())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns when a peer that was not removed took its address, by its own clock; 0 if that is not known. */
    public long sinceMillis(PeerId peer) {
        return claimOf(peer)
                .filter(claim -> !claim.isRemoved())
                .map(AddressClaim::version)
                .orElse(0L);
    }

    /** Returns a number that rises after each change. */
    public long revision() {
        return revision.get();
    }

    Optional<AddressClaim> claimOf(PeerId peer) {
        return Optional.ofNullable(claims.get(peer));
    }

    boolean isNews(AddressClaim claim) {
        return claimOf(claim.peer())
                .map(known -> claim.version() > known.version())
                .orElse(claims.size() < MAX_PEERS);
    }

    /** Returns false if the claim is outdated or known. One thread at a time calls this. */
    boolean accept(AddressClaim claim) {
        if (!isNews(claim)) {
            return false;
        }
        claims.put(claim.peer(), claim);
        revision.incrementAndGet();
        return true;
    }

    AddressTable tableOf(AddressClaim own) {
        return new AddressTable(
                own,
                claims.values().stream()
                        .filter(claim -> !claim.peer().equals(own.peer()))
                        .toList());
    }

    /** Returns the addresses of all peers in the book. */
    public List<String> addresses() {
        return claims.values().stream()
                .map(AddressClaim::address)
                .filter(address -> !address.isEmpty())
                .toList();
    }

    /** Returns the peers that are not known to be removed. Their roles mean nothing. */
    public List<Peer> peers() {
        return claims.values().stream()
                .filter(claim -> !claim.isRemoved())
                .map(claim -> new Peer(claim.peer(), claim.address(), Role.VOTER))
                .toList();
    }

    /** Returns the peers that were removed from the cluster. */
    public Set<PeerId> removed() {
        return claims.values().stream()
                .filter(AddressClaim::isRemoved)
                .map(AddressClaim::peer)
                .collect(Collectors.toSet());
    }
}
