package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ShardCondition.Member;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the nodes that are only slow from those that may be lost, so that no finding advises giving them up. Pure. */
public final class SlowNodes {
    /** No shortage of CPU explains such a silence. Calls to a machine that is switched off also end with a timeout. */
    private static final Duration LONGEST_LATENESS = Duration.ofMinutes(5);

    private static final Set<String> SILENT_STATES = Set.of("FAILED", "UNKNOWN");

    private final boolean onlyTimeouts;
    private final Set<String> overloaded;
    private final Set<String> starting;

    /** The addresses whose status came too late, although there is a sign that their nodes run. */
    private final Set<String> late;

    /** The addresses of the nodes that are starting, and give no status yet. */
    private final Set<String> opening;

    SlowNodes(Census census) {
        this.opening = census.silent().stream()
                .filter(Census.Silent::starting)
                .map(Census.Silent::address)
                .collect(Collectors.toCollection(TreeSet::new));
        this.onlyTimeouts =
                !census.silent().isEmpty() && census.silent().stream().allMatch(Census.Silent::timedOut);
        this.overloaded = reporting(census, Code.NODE_OVERLOADED);
        this.starting = reporting(census, Code.NODE_STARTING);
        this.late = census.silent().stream()
                .filter(Census.Silent::timedOut)
                .map(Census.Silent::address)
                .filter(address ->
                        answersPolls(census, address) || !overloaded.isEmpty() && !isLongSilent(census, address))
                .collect(Collectors.toSet());
    }

    private static Set<String> reporting(Census census, Code code) {
        return census.nodes().stream()
                .filter(node -> node.findings().stream()
                        .anyMatch(finding -> ClusterFinding.from(finding).code() == code))
                .map(node -> node.node().value())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean answersPolls(Census census, String address) {
        return observations(census, address).anyMatch(seen -> seen.answers().orElse(false));
    }

    /** A node without a monitor is unknown also while it answers, so the time in that state says nothing about it. */
    private static boolean isLongSilent(Census census, String address) {
        return observations(census, address)
                .anyMatch(seen -> SILENT_STATES.contains(seen.state())
                        && !seen.cause().equals("NO_MONITOR")
                        && seen.forMillis() >= LONGEST_LATENESS.toMillis());
    }

    private static Stream<NodeStatus.Observation> observations(Census census, String address) {
        return census.nodes().stream()
                .map(NodeStatus::health)
                .flatMap(Optional::stream)
                .flatMap(monitor -> monitor.nodes().stream())
                .filter(seen -> seen.address().equals(Optional.of(address)));
    }

    /** Returns whether a census would learn more if it waited longer for its answers. */
    public static boolean deserveMoreTime(Census census) {
        SlowNodes slow = new SlowNodes(census);
        return !slow.late.isEmpty()
                || !slow.overloaded.isEmpty() && census.shards().isEmpty();
    }

    boolean isStarting(String node) {
        return starting.contains(node);
    }

    /** Returns the findings for a cluster in which no node gives a status. */
    List<ClusterFinding> totalSilence() {
        if (!opening.isEmpty()) {
            return Stream.concat(
                            Stream.of(unavailableMetadata(Optional.empty())),
                            opening.stream().map(SlowNodes::openingNode))
                    .toList();
        }
        String message =
                onlyTimeouts ? "no node answers in time; they may be overloaded, paused or cut off" : "no node answers";
        ClusterFinding finding = new ClusterFinding(Code.METADATA_UNAVAILABLE, "", "", message);
        return List.of(onlyTimeouts ? finding.withActions(DefaultActions.ofTimeouts()) : finding);
    }

    /** @param metadata empty if no node that answers reports a replica of it */
    ClusterFinding unavailableMetadata(Optional<ShardCondition> metadata) {
        boolean waits = metadata.map(this::delay).orElse(!starting.isEmpty() || !opening.isEmpty() || !late.isEmpty());
        String hint =
                metadata.isPresent() || waits ? "" : ": no node that answers holds it; add one that does to --server";
        ClusterFinding finding =
                new ClusterFinding(Code.METADATA_UNAVAILABLE, "", "", "the cluster's metadata cannot be read" + hint);
        if (waits) {
            return finding.withActions(DefaultActions.ofSlowNodes());
        }
        return metadata.filter(SlowNodes::followSilentLeader).isPresent()
                ? finding.withActions(DefaultActions.ofSilentLeader())
                : finding;
    }

    /** Returns the finding for a silent node, if it is only starting or late. */
    Optional<ClusterFinding> lateNode(String name, String address) {
        if (opening.contains(address)) {
            return Optional.of(openingNode(name));
        }
        return Optional.of(address)
                .filter(late::contains)
                .map(any -> new ClusterFinding(
                        Code.NODE_DOWN, name, "", name + " does not answer in time", DefaultActions.ofLateNode()));
    }

    private static ClusterFinding openingNode(String name) {
        return new ClusterFinding(Code.NODE_STARTING, name, "", name + " is starting, and takes no calls yet");
    }

    /** Returns whether a shard takes no writes only because it waits for slow nodes. */
    boolean stop(ShardCondition shard) {
        return shard.lifecycle() == ShardRecord.State.ACTIVE
                && shard.stoppedBy()
                        .filter(Set.of(ShardCondition.NO_LEADER, ShardCondition.NO_MAJORITY)::contains)
                        .isPresent()
                && delay(shard);
    }

    /** Adds how far a recovery has come. A busy cluster that works is no news, so overload stays only beside what it explains. */
    void explain(List<ShardCondition> shards, Set<ClusterFinding> findings) {
        List<ShardCondition> present = shards.stream()
                .filter(shard -> shard.lifecycle() != ShardRecord.State.REMOVING)
                .toList();
        long delayed = present.stream().filter(this::stop).count();
        if (delayed > 0) {
            long serving = present.stream()
                    .filter(shard -> shard.stoppedBy().isEmpty())
                    .count();
            findings.add(progress(serving, delayed, present.size()));
        }
        boolean explains = findings.stream()
                .anyMatch(finding -> finding.code() == Code.NODE_STARTING
                        || finding.code() == Code.REPLICA_BEHIND
                        || finding.actions().containsAll(DefaultActions.ofSlowNodes()));
        findings.removeIf(finding -> finding.code() == Code.NODE_OVERLOADED && !explains);
    }

    private boolean hidesReplica(Member member) {
        String address = member.peer().address();
        return isStarting(member.node())
                || !member.nodeAnswers() && (late.contains(address) || opening.contains(address));
    }

    /** Returns whether a shard has enough voters that work or will work, and some of them are on slow nodes. */
    private boolean delay(ShardCondition shard) {
        List<Member> voters = votersOf(shard);
        Predicate<Member> able = member -> hidesReplica(member)
                || member.works() && hasJoined(member.replica().orElseThrow());
        return voters.stream().filter(able).count() > voters.size() / 2
                && voters.stream()
                        .filter(able)
                        .anyMatch(member -> hidesReplica(member) || overloaded.contains(member.node()));
    }

    /** In the brief status that the HTTP API asks for, a follower that knows its leader lists no members. */
    private static boolean hasJoined(ReplicaStatus replica) {
        return !replica.peers().isEmpty() || replica.leader().isPresent();
    }

    /** Returns whether a majority of the voters works, and still follows a leader whose node is silent. They wait longer for a slow one. */
    static boolean followSilentLeader(ShardCondition shard) {
        Set<PeerId> silent = shard.members().stream()
                .filter(member -> !member.nodeAnswers())
                .map(member -> member.peer().id())
                .collect(Collectors.toSet());
        List<Member> voters = votersOf(shard);
        long following = voters.stream()
                .filter(Member::works)
                .flatMap(member -> member.replica().orElseThrow().leader().stream())
                .filter(silent::contains)
                .count();
        return following > voters.size() / 2;
    }

    private static List<Member> votersOf(ShardCondition shard) {
        return shard.members().stream()
                .filter(member -> member.peer().role().votes())
                .toList();
    }

    private ClusterFinding progress(long serving, long delayed, int shards) {
        List<String> causes = new ArrayList<>();
        if (!overloaded.isEmpty()) {
            causes.add("overloaded: " + String.join(", ", overloaded));
        }
        if (!starting.isEmpty() || !opening.isEmpty()) {
            causes.add("starting: "
                    + Stream.concat(starting.stream(), opening.stream()).collect(Collectors.joining(", ")));
        }
        if (!late.isEmpty()) {
            causes.add("answering late: " + String.join(", ", new TreeSet<>(late)));
        }
        return new ClusterFinding(
                Code.SHARDS_RECOVERING,
                "",
                "",
                serving + " of " + shards + " shards serve, and " + delayed + (delayed == 1 ? " waits" : " wait")
                        + " for slow nodes (" + String.join("; ", causes) + ")");
    }
}
