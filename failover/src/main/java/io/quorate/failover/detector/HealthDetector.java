package io.quorate.failover.detector;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One node's view of the cluster's health. One thread owns it, calls {@link #tick} at the {@link #tickInterval}, and reports the end of
 * each poll and probe that a tick has asked for. {@code clockMillis} is a reading of any one clock, which may jump.
 */
public final class HealthDetector {
    /**
     * A call to make.
     *
     * @param knownVersion the version of the node's list of replicas that the observer has; 0 for none
     */
    public record Poll(PeerId peer, String address, long knownVersion, Duration timeout) {}

    /**
     * The result of a tick.
     *
     * @param answer what to tell other observers until the next tick
     */
    public record Step(
            HealthReport report,
            List<HealthEvent> events,
            PollResult.Answered answer,
            List<Poll> polls,
            boolean probesDisk) {}

    private final PeerId self;
    private final HealthSettings settings;
    private final ObserverClock clock;
    private final DiskHistory disk;
    private final ObservedShards shards;
    private final Map<PeerId, ObservedNode> nodes = new TreeMap<>();

    private List<ReplicaVitals> replicas = List.of();
    private long version;
    private Set<PeerId> voters;
    private Set<PeerId> metadataVoters = Set.of();
    private long rejoinedAt;
    private Slowdown slowdown = Slowdown.NONE;

    /** @param firstVersion a random positive number, so that versions of the list of replicas do not repeat after a restart */
    public HealthDetector(PeerId self, HealthSettings settings, long firstVersion, long clockMillis) {
        this.self = self;
        this.settings = settings;
        this.version = firstVersion;
        this.clock = new ObserverClock(settings, clockMillis);
        this.disk = new DiskHistory(settings);
        this.shards = new ObservedShards(settings);
        this.voters = Set.of(self);
        nodes.put(self, new ObservedNode(self, settings, 0));
    }

    public Duration tickInterval() {
        return Duration.ofMillis(settings.tickMillis());
    }

    /** Takes the node's own state. Nodes that it no longer names are forgotten. */
    public void sampled(LocalSample sample, long clockMillis) {
        long now = clock.advance(clockMillis);
        nodes.keySet()
                .removeIf(peer -> !peer.equals(self) && !sample.addresses().containsKey(peer));
        sample.addresses()
                .forEach((peer, address) -> nodes.computeIfAbsent(peer, id -> new ObservedNode(id, settings, now))
                        .sampled(address, sample.suspected().contains(peer), now));
        if (!replicas.equals(sample.replicas())) {
            replicas = sample.replicas();
            version++;
            metadataVoters = replicas.stream()
                    .filter(replica -> replica.shard().equals(ShardId.METADATA))
                    .flatMap(replica -> replica.members().stream())
                    .filter(member -> member.role().votes())
                    .map(Peer::id)
                    .collect(Collectors.toSet());
        }
        voters = metadataVoters.isEmpty() ? nodes.keySet() : metadataVoters;
    }

    /** Sets the slowdown of the observer's node, with which the limits on answers and on the disk grow. */
    public void allowFor(Slowdown own) {
        slowdown = own;
    }

    /** Takes the end of a poll. */
    public void polled(PeerId peer, PollResult result, long clockMillis) {
        long now = clock.advance(clockMillis);
        Optional.ofNullable(nodes.get(peer)).ifPresent(node -> node.finishPoll(result, now));
    }

    /** Notes that another node has polled this one. */
    public void calledBy(PeerId peer, long clockMillis) {
        long now = clock.advance(clockMillis);
        Optional.ofNullable(nodes.get(peer)).ifPresent(node -> node.called(now));
    }

    /** Takes the end of a disk probe. */
    public void probed(ProbeResult result) {
        disk.finishProbe(result, Timeout.HEALTH_CHECK.growsAt(slowdown));
    }

    /** Assesses all nodes and replicas, and says what to measure next. */
    public Step tick(long clockMillis) {
        long now = clock.advance(clockMillis);
        nodes.values().forEach(node -> node.allowFor(slowdown, now));
        answerSelf(Vitals.INITIAL, now); // the observer counts towards the majority, on which its real vitals depend
        NodeRules rules = new NodeRules(settings, self, nodes.values(), voters, now);
        boolean majority = rules.reachesMajority();
        boolean cutOff = !majority && (clock.isTrusted() || now < rejoinedAt);
        if (cutOff) {
            rejoinedAt = now + settings.settleMillis();
        }
        PollResult.Answered answer =
                answerSelf(new Vitals(disk.summary(now, slowdown), cutOff, rules.answering()), now);

        List<HealthEvent> events = new ArrayList<>();
        List<NodeAssessment> assessed = new ArrayList<>();
        List<Poll> polls = new ArrayList<>();
        for (ObservedNode node : nodes.values()) {
            assessed.add(assess(node, rules, now, events));
            if (!node.peer().equals(self) && node.startPoll(now)) {
                polls.add(new Poll(
                        node.peer(),
                        node.address(),
                        node.version(),
                        Duration.ofMillis(Timeout.HEALTH_CHECK.of(settings.pollTimeoutMillis(), slowdown))));
            }
        }
        HealthReport report = new HealthReport(
                self, now, clock.isTrusted(), majority, assessed, shards.assess(nodes.values(), now, events));
        return new Step(report, events, answer, polls, disk.startProbe(now));
    }

    private PollResult.Answered answerSelf(Vitals vitals, long now) {
        PollResult.Answered answer = new PollResult.Answered(self, vitals, version, Optional.of(replicas));
        nodes.get(self).finishPoll(answer, now);
        return answer;
    }

    private NodeAssessment assess(ObservedNode node, NodeRules rules, long now, List<HealthEvent> events) {
        Health before = node.health().current().state();
        rules.judge(node, clock.isTrusted(), now < rejoinedAt)
                .ifPresent(symptom -> node.health().update(symptom, now));
        Assessment after = node.health().current();
        if (after.state() != before) {
            events.add(new HealthEvent(node.peer(), Optional.empty(), before, after));
        }
        return new NodeAssessment(node.peer(), node.address(), after, node.answers(now));
    }
}
