package io.quorate.statemachine.client.core;

import io.quorate.topology.ClusterId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides from the first answers of the seeds which cluster they mean. Pure, and owned by one thread.
 *
 * <p>A seed counts for a cluster if it says that it belongs to it, or if a node of that cluster lists the seed's address as a member.
 * So a member that is down is not waited for, and a foreign node at a member's address does not make the list ambiguous. Any other
 * silent seed is waited for until {@link #GRACE_NANOS} after the first answer.
 */
public final class SeedPoll {
    /** How long after the first answer a seed that no node knows may still object. */
    public static final long GRACE_NANOS = 500_000_000;

    /** How long after the first answer about a shard the other seeds are waited for, since they may know a newer generation. */
    public static final long GENERATION_GRACE_NANOS = 250_000_000;

    private final List<String> seeds;
    private final Map<String, ClusterId> answers = new HashMap<>();
    private final Set<String> abstained = new HashSet<>();
    private final Map<ClusterId, Set<String>> members = new HashMap<>();
    private OptionalLong deadlineNanos = OptionalLong.empty();

    /** Starts a poll of these addresses. */
    public SeedPoll(Collection<String> seeds) {
        this.seeds = seeds.stream().distinct().toList();
    }

    /** Records that a seed belongs to a cluster, and the addresses of the members that it knows. */
    public void answered(String seed, ClusterId cluster, Collection<String> knownMembers, long nowNanos) {
        answers.put(seed, cluster);
        members.computeIfAbsent(cluster, unseen -> new HashSet<>()).addAll(knownMembers);
        if (deadlineNanos.isEmpty()) {
            deadlineNanos = OptionalLong.of(nowNanos + GRACE_NANOS);
        }
    }

    /** Records that a seed cannot be reached, or belongs to no cluster yet. */
    public void abstained(String seed) {
        abstained.add(seed);
    }

    /** When the poll ends at the latest; empty until a seed has named a cluster. */
    public OptionalLong deadlineNanos() {
        return deadlineNanos;
    }

    /** Whether a seed has named a cluster and no further answer is worth waiting for. */
    public boolean isOver(long nowNanos) {
        if (deadlineNanos.isEmpty()) {
            return false;
        }
        Set<String> known = cluster().map(members::get).orElse(Set.of());
        return nowNanos - deadlineNanos.getAsLong() >= 0
                || seeds.stream()
                        .allMatch(
                                seed -> answers.containsKey(seed) || abstained.contains(seed) || known.contains(seed));
    }

    /** The only cluster for which all seeds that answered count; empty before the first answer, and for a mix. */
    public Optional<ClusterId> cluster() {
        List<ClusterId> possible =
                members.keySet().stream().filter(this::coversAllAnswers).toList();
        return possible.size() == 1 ? Optional.of(possible.get(0)) : Optional.empty();
    }

    private boolean coversAllAnswers(ClusterId cluster) {
        return answers.entrySet().stream()
                .allMatch(answer -> answer.getValue().equals(cluster)
                        || members.get(cluster).contains(answer.getKey()));
    }

    /** The refusal of a mix, which names each cluster with its seeds. */
    public String describeMix() {
        Map<ClusterId, String> byCluster = seeds.stream()
                .filter(answers::containsKey)
                .collect(Collectors.groupingBy(answers::get, LinkedHashMap::new, Collectors.joining(", ")));
        return byCluster.entrySet().stream()
                .map(entry -> "cluster " + entry.getKey() + " at " + entry.getValue())
                .collect(Collectors.joining(
                        "; ", "the addresses belong to different clusters: ", "; list the nodes of one cluster only"));
    }

    /** The refusal of a node that does not belong to the cluster that was chosen. */
    public static String describeForeign(String address, ClusterId found, ClusterId wanted) {
        return "node at " + address + " belongs to cluster " + found + ", not to cluster " + wanted;
    }
}
