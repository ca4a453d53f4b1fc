package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which replicas stop after a difference. Pure. */
final class Verdicts {
    private Verdicts() {}

    /**
     * Returns true if a replica is on the side of a fork that the shard does not continue. That says nothing about which side is right.
     *
     * @param opponents the peers whose logs contradict the replica's
     * @param allies the replica, and the peers whose logs contradict an opponent's but not the replica's
     */
    static boolean losesFork(List<Peer> members, Set<PeerId> opponents, Set<PeerId> allies, boolean opponentLeads) {
        return areMajority(members, opponents) || opponentLeads && !areMajority(members, allies);
    }

    /** Returns the digest that most voters and most compared replicas have, so that stopping the others leaves a quorum. */
    static Optional<String> majorityDigest(List<Peer> members, Map<PeerId, String> digests) {
        return digests.keySet().stream()
                .collect(Collectors.groupingBy(digests::get, Collectors.toSet()))
                .entrySet()
                .stream()
                .filter(same -> 2 * same.getValue().size() > digests.size() && areMajority(members, same.getValue()))
                .map(Map.Entry::getKey)
                .findAny();
    }

    /**
     * Returns the digests that say something about a replica: those that some replica of its own build has computed. Any other digest may
     * be the same state, hashed by another build.
     *
     * @param builds lacks the replicas whose build is unknown, each of which counts as a build of its own
     */
    static Map<PeerId, String> comparableWith(PeerId replica, Map<PeerId, String> digests, Map<PeerId, String> builds) {
        Set<String> ofItsBuild = digests.keySet().stream()
                .filter(peer -> peer.equals(replica)
                        || builds.containsKey(peer) && builds.get(peer).equals(builds.get(replica)))
                .map(digests::get)
                .collect(Collectors.toSet());
        return digests.keySet().stream()
                .filter(peer -> ofItsBuild.contains(digests.get(peer)))
                .collect(Collectors.toMap(peer -> peer, digests::get));
    }

    /** Returns what a comparison has found about a replica that was read. */
    static Result resultOf(
            PeerId replica, List<Peer> members, Map<PeerId, String> digests, Map<PeerId, String> builds) {
        Map<PeerId, String> comparable = comparableWith(replica, digests, builds);
        Optional<String> majority = majorityDigest(members, comparable);
        if (majority.isPresent()) {
            return majority.get().equals(digests.get(replica)) ? Result.EQUAL : Result.DIFFERENT;
        }
        if (Set.copyOf(comparable.values()).size() > 1) {
            return Result.DISPUTED;
        }
        return comparable.size() == digests.size() ? Result.EQUAL : Result.NOT_COMPARED;
    }

    private static boolean areMajority(List<Peer> members, Set<PeerId> peers) {
        List<PeerId> voters = members.stream()
                .filter(peer -> peer.role().votes())
                .map(Peer::id)
                .toList();
        return 2 * voters.stream().filter(peers::contains).count() > voters.size();
    }

    static String names(Collection<PeerId> peers) {
        return peers.stream().map(peer -> peer.node().value()).sorted().collect(Collectors.joining(", "));
    }
}
