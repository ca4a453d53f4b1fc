package io.quorate.statemachine.client.core;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.client.wire.LeaderHint;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.topology.Peer;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.retry.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Finds and follows the leader of one shard. Only a node that says "I lead" becomes the leader here; what others say about it
 * only tells whom to ask. A leader that fails to answer is doubted: all nodes are asked meanwhile, and one that leads in a higher
 * epoch takes over.
 *
 * <p>A multi-master shard has no leader. There, the replica that {@link ReplicaPick} chooses takes the leader's place.
 */
final class LeaderSearch {
    private enum Standing {
        UNKNOWN,
        SERVES,
        SERVES_NOT,
        SUPERSEDED,
        WRONG_CLUSTER,
        DENIED,
        UNREACHABLE
    }

    private static final class Node {
        Standing standing = Standing.UNKNOWN;
        /** True while a question to it is not answered. */
        boolean asked;

        String message = "";
    }

    /**
     * An election takes a few hundred milliseconds, and writers wait for what is asked here: so for about a second nodes are asked
     * often, and only then more and more rarely. What a round costs an outage in length is a part of what it has lasted already: more
     * would be a burden on nodes that many clients ask, and that are short of time as it is.
     */
    private static final int EAGER_ROUNDS = 16;

    private static final long EAGER_NANOS = 20_000_000;
    private static final double EAGER_GROWTH = 1.15;

    /** Addresses remembered beyond the seeds. */
    private static final int MAX_LEARNED = 64;

    /** How long a search waits for any answer before it asks the addresses that other shards have learned. */
    private static final long FALLBACK_NANOS = 250_000_000;

    private final Set<String> seeds;
    private final KnownAddresses cluster;
    private final Backoff backoff;
    private final RandomGenerator random;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private List<Peer> peers = List.of();
    private long peersEpoch = -1;
    private Optional<String> leader = Optional.empty();
    private long leaderEpoch = -1;
    /** Of the shard, by the leader that was found last; empty before the first. */
    private Optional<UUID> life = Optional.empty();

    /** Whether the shard of that generation is multi-master. */
    private boolean multiMaster;

    private final ReplicaPick pick = new ReplicaPick();

    /** The highest floor that any node has named. No replica below it is used again. */
    private GenerationFloor floor = GenerationFloor.NONE;

    /** When a replica first named its generation. */
    private OptionalLong firstAnswerNanos = OptionalLong.empty();

    /** Whether an answer was passed over because other seeds had not answered yet. */
    private boolean passedOver;

    private boolean closed;
    private boolean asking;
    private long askAtNanos;
    private long askingSinceNanos;

    /** Until when the pace that all shards share holds back the next doubt; empty before the first round. */
    private OptionalLong pacedNanos = OptionalLong.empty();
    /** Rounds of questions since the leader last proved to be one. */
    private int rounds;

    /** @param cluster shared by all shards of a client */
    LeaderSearch(Collection<String> seeds, KnownAddresses cluster, Backoff backoff, RandomGenerator random) {
        this.cluster = cluster;
        this.seeds = new LinkedHashSet<>(seeds);
        this.backoff = backoff;
        this.random = random;
        this.seeds.forEach(seed -> nodes.put(seed, new Node()));
    }

    Optional<String> leader() {
        return leader;
    }

    /** The life of the shard in which the leader leads that was found last; empty before the first. */
    Optional<UUID> life() {
        return life;
    }

    boolean isMultiMaster() {
        return multiMaster;
    }

    /** Members of the shard by the latest answer; empty before the first. */
    List<Peer> peers() {
        return peers;
    }

    /** Begins to ask for the leader, unless it is known or asked for. */
    void want(long now) {
        if (leader.isEmpty()) {
            ask(now);
        }
    }

    /** Asks all nodes whether the leader still is the one, and goes on following it meanwhile. */
    void doubt(long now) {
        boolean begins = !asking && leader.isPresent();
        ask(now);
        // A slow leader ends each search by answering, and is doubted again at once.
        if (begins && pacedNanos.isPresent() && pacedNanos.getAsLong() - askAtNanos > 0) {
            askAtNanos = pacedNanos.getAsLong();
        }
    }

    /** Asks no more. */
    void close() {
        closed = true;
        asking = false;
    }

    private void ask(long now) {
        if (!asking && !closed) {
            asking = true;
            pick.restart();
            for (Node node : nodes.values()) {
                if (node.standing == Standing.DENIED) {
                    node.standing = Standing.UNKNOWN; // Its policy may have changed.
                }
            }
            askingSinceNanos = now;
            askAtNanos = rounds == 0 ? now : now + waitNanos(rounds - 1);
        }
    }

    private long waitNanos(int asked) {
        if (asked >= EAGER_ROUNDS) {
            return backoff.pause(asked - EAGER_ROUNDS, random);
        }
        long eager = (long) (Math.min(backoff.first(), EAGER_NANOS) * Math.pow(EAGER_GROWTH, asked));
        return Math.min(backoff.longest(), eager - random.nextLong(eager / 2 + 1));
    }

    /** The leader answered as a leader does. */
    void confirmed() {
        rounds = 0;
        if (leader.isPresent()) {
            asking = false;
        }
    }

    /** Addresses to ask now. */
    List<String> due(long now) {
        if (passedOver && !awaitsSeeds(now)) {
            passedOver = false;
            askAtNanos = now;
        }
        if (!asking || askAtNanos - now > 0) {
            return List.of();
        }
        long paced = cluster.pace().reserve(now, now - askingSinceNanos);
        pacedNanos = OptionalLong.of(now + paced);
        askAtNanos = now + Math.max(waitNanos(rounds), paced);
        rounds++;
        if (isDeserted(now)) {
            cluster.newestFirst().forEach(this::learn);
        }
        List<String> due = new ArrayList<>();
        nodes.forEach((address, node) -> {
            if (!node.asked) {
                node.asked = true;
                due.add(address);
            }
        });
        return due;
    }

    /** Returns true if none of this shard's addresses leads to a node of the cluster. */
    private boolean isDeserted(long now) {
        boolean waits = now - askingSinceNanos < FALLBACK_NANOS;
        return nodes.values().stream()
                .allMatch(node -> node.standing == Standing.UNREACHABLE
                        || node.standing == Standing.WRONG_CLUSTER
                        || node.standing == Standing.UNKNOWN && !waits);
    }

    /** When {@link #due} has something to say next; empty if no question is pending. */
    Optional<Long> wakeAtNanos() {
        return asking ? Optional.of(askAtNanos) : Optional.empty();
    }

    /** Takes an answer; true if the leader is another than before. */
    boolean located(String address, Location location, long now) {
        Node node = node(address);
        node.asked = false;
        node.standing = location.self().isPresent() ? Standing.SERVES : Standing.SERVES_NOT;
        if (location.floor().isPresent() && !isUsable(address, location, now)) {
            return false;
        }
        boolean known = learn(location);
        if (asking && !known) {
            // Somebody new to ask: at once.
            askAtNanos = now;
        }
        if (location.ordering() == Ordering.PER_ORIGIN) {
            pick.offered(address, location.life().orElseThrow(), now);
            if (leader.isEmpty()) {
                // A read that any replica may serve does not wait for the choice.
                multiMaster = true;
                life = location.life();
            }
            return false;
        }
        pick.withdrawn(address);
        if (!location.leads() || leader.isPresent() && location.epoch() < leaderEpoch) {
            return false;
        }
        boolean changed = leader.isEmpty() || !leader.get().equals(address);
        leader = Optional.of(address);
        leaderEpoch = location.epoch();
        life = location.life();
        multiMaster = false;
        asking = false;
        return changed;
    }

    /** Takes note of an answer's generation. Returns false if its replica is superseded, or a seed may still say so. */
    private boolean isUsable(String address, Location location, long now) {
        GenerationFloor named = location.floor().orElseThrow();
        GenerationFloor before = floor;
        floor = floor.max(named);
        if (!floor.generation().equals(before.generation())) {
            peers = List.of();
            peersEpoch = -1;
            pick.restart();
            leader.ifPresent(old -> forgetLeader(old, now));
        }
        if (location.self().isEmpty()) {
            forgetLeader(address, now);
            return true;
        }
        if (!floor.admits(named)) {
            node(address).standing = Standing.SUPERSEDED;
            node(address).message = "node " + address + " serves generation " + named.generation()
                    + " of the shard, which was removed or superseded";
            pick.withdrawn(address);
            forgetLeader(address, now);
            return false;
        }
        firstAnswerNanos = OptionalLong.of(firstAnswerNanos.orElse(now));
        boolean early = awaitsSeeds(now);
        passedOver |= early;
        return !early;
    }

    private boolean awaitsSeeds(long now) {
        return now - firstAnswerNanos.orElse(now) < SeedPoll.GENERATION_GRACE_NANOS
                && seeds.stream().anyMatch(seed -> node(seed).standing == Standing.UNKNOWN);
    }

    /** Chooses a replica of a multi-master shard, if the answers so far allow it; true if it is another than before. */
    boolean pickReplica(long now) {
        if (!asking || !pick.hasOffers()) {
            return false;
        }
        Optional<ReplicaPick.Choice> choice = pick.choose(List.copyOf(nodes.keySet()), leader, this::isAwaited, now);
        if (choice.isEmpty()) {
            return false;
        }
        boolean changed = !leader.equals(choice.map(ReplicaPick.Choice::address))
                || !life.equals(choice.map(ReplicaPick.Choice::incarnation));
        leader = choice.map(ReplicaPick.Choice::address);
        leaderEpoch = -1;
        life = choice.map(ReplicaPick.Choice::incarnation);
        multiMaster = true;
        asking = false;
        return changed;
    }

    private boolean isAwaited(String address) {
        Node node = node(address);
        // A late answer to an earlier search may arrive before the replica in use has been asked again.
        boolean inUse = node.standing == Standing.SERVES && leader.equals(Optional.of(address));
        return inUse || node.asked && node.standing != Standing.UNREACHABLE;
    }

    /** Takes over what an answer says of peers; false if one of them was not known. */
    private boolean learn(Location location) {
        boolean serves = location.self().isPresent();
        if (serves
                && (location.epoch() >= peersEpoch || location.leads() || location.ordering() == Ordering.PER_ORIGIN)) {
            peers = location.peers();
            peersEpoch = location.epoch();
            forgetStrangers();
        }
        boolean known = true;
        for (Peer peer : location.peers()) {
            cluster.add(peer.address());
            known &= learn(peer.address());
        }
        return known;
    }

    private boolean learn(String address) {
        if (nodes.containsKey(address) || nodes.size() >= seeds.size() + MAX_LEARNED) {
            return true;
        }
        nodes.put(address, new Node());
        return false;
    }

    private void forgetStrangers() {
        Set<String> members = new LinkedHashSet<>(seeds);
        peers.forEach(peer -> members.add(peer.address()));
        leader.ifPresent(members::add);
        nodes.entrySet().removeIf(node -> !members.contains(node.getKey()) && !node.getValue().asked);
    }

    private Node node(String address) {
        return nodes.computeIfAbsent(address, a -> new Node());
    }

    /** A node refused to say where the shard is. */
    void refused(String address, Rejected refusal) {
        Node node = node(address);
        node.asked = false;
        node.standing = switch (refusal.reason()) {
            case WRONG_IDENTITY -> Standing.WRONG_CLUSTER;
            case PERMISSION_DENIED -> Standing.DENIED;
            default -> Standing.UNREACHABLE;
        };
        node.message = refusal.message();
    }

    /** The connection to a node was lost, or could not be made. */
    void lost(String address, String cause, long now) {
        Node node = node(address);
        node.message = cause;
        node.asked = false;
        node.standing = Standing.UNREACHABLE;
        pick.withdrawn(address);
        forgetLeader(address, now);
    }

    /** A node answered that it does not lead. */
    void notLeader(String address, Optional<LeaderHint> hint, long now) {
        hint.ifPresent(h -> learn(h.address()));
        if (multiMaster && leader.equals(Optional.of(address))) {
            pick.refused(address);
        }
        forgetLeader(address, now);
    }

    private void forgetLeader(String address, long now) {
        if (leader.isPresent() && leader.get().equals(address)) {
            leader = Optional.empty();
            asking = false;
            ask(now);
        }
    }

    /** What stands in the way of finding a leader, and what to do; empty if one is known or nothing is known to be wrong. */
    String trouble() {
        if (leader.isPresent()) {
            return "";
        }
        List<String> unreachable = nodes.values().stream()
                .filter(node -> node.standing == Standing.UNREACHABLE
                        || node.standing == Standing.SUPERSEDED
                        || node.standing == Standing.WRONG_CLUSTER
                        || node.standing == Standing.DENIED)
                .filter(node -> !node.message.isEmpty())
                .map(node -> node.message)
                .toList();
        boolean served = nodes.values().stream().anyMatch(node -> node.standing == Standing.SERVES);

        if (unreachable.isEmpty()) {
            return served
                    ? "; the shard has no leader that could be found: see 'status' for its members"
                    : "; no node of " + nodes.keySet() + " answered";
        }
        // where a member answers, addresses and TLS are right, and others are down
        return "; no leader was found: " + String.join("; ", unreachable)
                + (served
                        ? "; 'quorate status' shows whether these nodes are down, or only slow"
                        : ". Are these the addresses of the nodes, do the nodes run, and do TLS settings agree?");
    }

    /** Returns a node's refusal of this client, once no other node may still serve it. */
    private Optional<Rejected> denial() {
        Optional<Rejected> denial = Optional.empty();
        for (Node node : nodes.values()) {
            if (node.standing == Standing.UNKNOWN || node.standing == Standing.SERVES) {
                return Optional.empty();
            }
            if (node.standing == Standing.DENIED) {
                denial = Optional.of(new Rejected(RejectReason.PERMISSION_DENIED, node.message));
            }
        }
        return denial;
    }

    /** Stops asking nodes that refuse this client, until the next request. */
    void stopIfDenied() {
        if (asking && denial().isPresent()) {
            asking = false;
        }
    }

    /**
     * Why the search cannot succeed: every node answered, and none serves the shard. Empty while there is hope; a shard that is
     * just being created or opened is waited for a moment.
     */
    Optional<Rejected> hopeless(String shard, long now, long patienceNanos) {
        if (leader.isPresent() || !asking) {
            return Optional.empty();
        }
        Optional<Rejected> denial = denial();
        if (denial.isPresent()) {
            return denial;
        }
        boolean patient = now - askingSinceNanos < patienceNanos;
        Optional<Rejected> verdict = Optional.of(
                new Rejected(RejectReason.UNKNOWN_SHARD, "none of " + nodes.keySet() + " serves shard " + shard));
        for (Node node : nodes.values()) {
            if (node.standing == Standing.WRONG_CLUSTER) {
                verdict = Optional.of(new Rejected(RejectReason.WRONG_IDENTITY, node.message));
            } else if (node.standing != Standing.SERVES_NOT || patient) {
                return Optional.empty();
            }
        }
        return verdict;
    }
}
