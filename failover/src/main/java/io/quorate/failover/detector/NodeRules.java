package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the symptom of each node at one moment. */
final class NodeRules {
    private static final int SLOW_FACTOR = 10;

    private final HealthSettings settings;
    private final PeerId observer;
    private final Set<PeerId> voters;
    private final long now;
    private final List<ObservedNode> answering = new ArrayList<>();

    /** @param voters the nodes of which the observer must reach a majority */
    NodeRules(HealthSettings settings, PeerId observer, Collection<ObservedNode> nodes, Set<PeerId> voters, long now) {
        this.settings = settings;
        this.observer = observer;
        this.voters = voters;
        this.now = now;
        for (ObservedNode node : nodes) {
            if (node.answers(now)) {
                answering.add(node);
            }
        }
    }

    Set<PeerId> answering() {
        return answering.stream().map(ObservedNode::peer).collect(Collectors.toUnmodifiableSet());
    }

    boolean reachesMajority() {
        return majorityAnsweredAfter(Long.MIN_VALUE);
    }

    private boolean majorityAnsweredAfter(long time) {
        int count = 0;
        for (ObservedNode node : answering) {
            if (node.lastAnswer() > time && voters.contains(node.peer())) {
                count++;
            }
        }
        return count > voters.size() / 2;
    }

    /**
     * Returns the symptom of a node, or nothing if the evidence is inconclusive and the state should stay.
     *
     * @param rejoining whether the observer was cut off until a moment ago, so that some of its connections may still be down
     */
    Optional<Symptom> judge(ObservedNode node, boolean trustsTimers, boolean rejoining) {
        if (node.answers(now)) {
            return Optional.of(node.vitals()
                    .map(vitals -> ofAnswering(node, vitals))
                    .orElseGet(() -> new Symptom(
                            Health.UNKNOWN, HealthCause.NO_MONITOR, "it answers, but runs no health monitor")));
        }
        return node.isLost(now, trustsTimers) ? ofLost(node, rejoining) : Optional.empty();
    }

    private Optional<Symptom> ofLost(ObservedNode node, boolean rejoining) {
        PollResult.Missed miss = node.miss();
        Optional<Symptom> failed = Optional.of(Symptom.failed(miss.cause(), miss.reason()));
        boolean alive = node.calls(now) || answersOthers(node);
        if (!alive && node.health().current().state() == Health.FAILED) {
            return failed;
        }
        if (!reachesMajority()) {
            return Optional.of(new Symptom(
                    Health.UNKNOWN,
                    HealthCause.CUT_OFF,
                    miss.reason() + ", but " + observer.node() + " reaches no majority to confirm a failure"));
        }
        // An observer that is being cut off loses its peers one after another, and must not blame the first.
        if (rejoining
                || !majorityAnsweredAfter(
                        node.lastAnswer() + settings.pollInterval().toMillis() + settings.tickMillis())) {
            return Optional.empty();
        }
        return alive
                ? Optional.of(Symptom.degraded(
                        HealthCause.PARTITIONED, "it runs, but " + observer.node() + " cannot reach it"))
                : failed;
    }

    private boolean answersOthers(ObservedNode node) {
        return answering.stream()
                .flatMap(other -> other.vitals().stream())
                .anyMatch(vitals -> vitals.hears().contains(node.peer()));
    }

    private Symptom ofAnswering(ObservedNode node, Vitals vitals) {
        Vitals.Disk disk = vitals.disk();
        boolean timedOut = disk.stalledMillis() >= settings.diskTimeout().toMillis();
        if (timedOut || disk.stalledMillis() > settings.toleratedPause().toMillis()) {
            return new Symptom(
                    timedOut ? Health.FAILED : Health.DEGRADED,
                    HealthCause.DISK_STALLED,
                    disk.error().isEmpty() ? "an fsync does not return" : "its disk fails: " + disk.error());
        }
        if (vitals.cutOff()) {
            return Symptom.degraded(HealthCause.CUT_OFF, "it is cut off from the majority");
        }
        if (disk.full()) {
            return Symptom.degraded(HealthCause.DISK_FULL, "its disk lacks the reserve of free space");
        }
        return ofLatency(node, disk.fsyncMicros())
                .orElseGet(() -> node.staysSuspected(now)
                        ? Symptom.degraded(HealthCause.SUSPECTED, "the membership protocol keeps suspecting it")
                        : Symptom.NONE);
    }

    /** Compares a disk with the upper median of the others. Spares are left out, because their disks are idle. */
    private Optional<Symptom> ofLatency(ObservedNode node, long micros) {
        // A slow disk must fall to half the limits to count as fast again.
        long weighted = node.health().current().cause() == HealthCause.DISK_SLOW ? 2 * micros : micros;
        if (weighted < settings.slowFsync().toNanos() / 1000) {
            return Optional.empty();
        }
        long[] others = answering.stream()
                .filter(other -> other != node && !other.replicas().isEmpty())
                .flatMap(other -> other.vitals().stream())
                .mapToLong(vitals -> vitals.disk().fsyncMicros())
                .filter(each -> each > 0)
                .sorted()
                .toArray();
        if (others.length == 0 || weighted < SLOW_FACTOR * others[others.length / 2]) {
            return Optional.empty();
        }
        return Optional.of(Symptom.degraded(
                HealthCause.DISK_SLOW,
                String.format(
                        Locale.ROOT,
                        "an fsync takes %.1f ms, against %.1f ms on other nodes",
                        micros / 1e3,
                        others[others.length / 2] / 1e3)));
    }
}
