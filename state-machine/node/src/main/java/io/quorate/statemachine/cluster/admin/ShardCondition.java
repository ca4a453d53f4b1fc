package io.quorate.statemachine.cluster.admin;

import static io.quorate.wal.log.LogStatus.MAX_LAG_ENTRIES;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How a shard is, by what its replicas say of themselves. Pure.
 *
 * @param stoppedBy why it takes no writes; empty if it serves: its leader and a majority of its voters answer and have no problem
 * @param whole whether it serves, and all of its members are well, know the leader and are caught up
 * @param atLimit whether it serves, and would not with one voter less; one that is far behind is of no help before it has caught up
 * @param problems of its replicas, but for those whose node does not answer, and for not knowing a leader where there is none
 */
public record ShardCondition(
        String shard, Optional<String> stoppedBy, boolean whole, boolean atLimit, List<String> problems) {
    public static final String NO_LEADER = "no leader that answers";
    public static final String NO_MAJORITY = "fewer voters than a majority are well";
    public static final String ILL_LEADER = "a leader with a problem";

    public static final String FENCED = "no lease from its arbiter or its standby";
    public static final String NO_REPLICA = "no replica that is well";
    private static final String UNLED = "no leader is known";
    public static final Set<String> VOTING = Set.of("VOTER", "WITNESS");

    public ShardCondition {
        problems = List.copyOf(problems);
    }

    public boolean serves() {
        return stoppedBy.isEmpty();
    }

    /**
     * Judges one.
     *
     * @param replicas what nodes say of it
     * @param listed its members by the cluster's metadata, for where no replica names them
     * @param answering names of the nodes that answer
     */
    public static ShardCondition of(String shard, List<JsonNode> replicas, JsonNode listed, Set<String> answering) {
        Map<String, JsonNode> byPeer = new HashMap<>();
        replicas.forEach(replica -> byPeer.put(replica.path("self").asText(), replica));
        boolean multiMaster = replicas.stream().anyMatch(ClusterCalls::isMultiMaster);
        boolean led = multiMaster || replicas.stream().anyMatch(ShardCondition::leads);
        boolean leaderIsWell = false;
        boolean allWell = true;
        int voters = 0;
        int able = 0;
        int caughtUp = 0;
        List<String> problems = new ArrayList<>();
        for (JsonNode peer : members(replicas, listed)) {
            String id = peer.path("id").asText();
            Optional<JsonNode> replica = Optional.ofNullable(byPeer.get(id));
            boolean nodeAnswers = answering.contains(nodeOf(id));
            Optional<String> problem = problem(replica, nodeAnswers);
            boolean works = problem.isEmpty() || problem.get().equals(UNLED) || ReplicaHealth.isWarning(problem.get());
            Optional<String> behind = works ? replica.flatMap(ShardCondition::behind) : Optional.empty();
            if (nodeAnswers && (led || !works)) {
                problem.or(() -> behind).ifPresent(text -> problems.add(shard + " on " + nodeOf(id) + ": " + text));
            }
            if (VOTING.contains(peer.path("role").asText())) {
                voters++;
                able += works ? 1 : 0;
                caughtUp += works && behind.isEmpty() ? 1 : 0;
            }
            leaderIsWell |= works && replica.filter(ShardCondition::leads).isPresent();
            allWell &= problem.isEmpty() && behind.isEmpty();
        }
        if (multiMaster) {
            Optional<String> stopped = able > 0 ? Optional.empty() : Optional.of(NO_REPLICA);
            return new ShardCondition(shard, stopped, able > 0 && allWell, able == 1, problems);
        }
        int majority = voters / 2 + 1;
        Optional<String> stoppedBy = Optional.empty();
        if (!led) {
            stoppedBy = Optional.of(NO_LEADER);
        } else if (able < majority) {
            stoppedBy = Optional.of(NO_MAJORITY);
        } else if (!leaderIsWell) {
            stoppedBy = Optional.of(ILL_LEADER);
        } else if (replicas.stream()
                .anyMatch(replica -> leads(replica) && replica.path("fenced").asBoolean())) {
            stoppedBy = Optional.of(FENCED);
        }
        boolean serves = stoppedBy.isEmpty();
        return new ShardCondition(shard, stoppedBy, serves && allWell, serves && caughtUp <= majority, problems);
    }

    private static Optional<String> problem(Optional<JsonNode> replica, boolean nodeAnswers) {
        if (replica.isEmpty()) {
            return Optional.of(nodeAnswers ? "the node does not have it" : "its node does not answer");
        }
        return problem(replica.get());
    }

    private static Optional<String> problem(JsonNode replica) {
        return Optional.ofNullable(replica.path("problem").textValue())
                .or(() -> replica.path("leader").isTextual() || ClusterCalls.isMultiMaster(replica)
                        ? Optional.empty()
                        : Optional.of(UNLED));
    }

    /** How far a replica is behind what has been committed, if that is more than a node may be and count as ready. */
    private static Optional<String> behind(JsonNode replica) {
        long lag = replica.path("committedIndex").asLong()
                - replica.path("appliedIndex").asLong();
        return lag > MAX_LAG_ENTRIES ? Optional.of(lag + " entries behind") : Optional.empty();
    }

    /** What is wrong with a replica, by what it says itself. */
    public static Optional<String> complaint(JsonNode replica) {
        return problem(replica).or(() -> behind(replica));
    }

    /** By the word of the latest leader, else of whoever has the latest word, else of the metadata. */
    public static JsonNode members(List<JsonNode> replicas, JsonNode listed) {
        return replicas.stream()
                .filter(replica -> !replica.path("peers").isEmpty())
                .max(Comparator.comparing(ShardCondition::leads)
                        .thenComparing(replica -> replica.path("epoch").asLong()))
                .map(replica -> replica.path("peers"))
                .orElse(listed);
    }

    private static boolean leads(JsonNode replica) {
        return replica.path("leads").asBoolean();
    }

    /** Name of the node of a peer, {@code n1} of {@code n1.00000000deadbeef}. */
    public static String nodeOf(String peer) {
        int dot = peer.indexOf('.');
        return dot < 0 ? peer : peer.substring(0, dot);
    }
}
