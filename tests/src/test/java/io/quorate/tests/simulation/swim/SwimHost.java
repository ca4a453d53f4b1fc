package io.quorate.tests.simulation.swim;

import io.quorate.gossip.swim.SwimCore;
import io.quorate.gossip.swim.SwimOutput;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualProcess;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One process of a member, from its start to its end. It stands in for the shell, and checks each change against the rules. */
final class SwimHost {
    /** The rules keep a second copy of each table, which large clusters cannot afford. */
    private static final int MAX_CHECKED_HOSTS = 100;

    final int index;
    final PeerId id;
    final String address;
    final SwimCore core;
    final VirtualProcess process;

    /** Its messages wait until this time, in both directions, while its timers run. */
    long blockedUntil;
    /** The speed of its clock. */
    double clockRate = 1;

    private final SwimCluster cluster;
    private final Simulator simulator;
    private final Map<PeerId, Member> beliefs = new HashMap<>();
    private final Map<PeerId, Long> suspectedAt = new HashMap<>();

    SwimHost(SwimCluster cluster, int index, PeerId id, String address) {
        this.cluster = cluster;
        this.simulator = cluster.simulator;
        this.index = index;
        this.id = id;
        this.address = address;
        this.core = new SwimCore(id, address, cluster.settings, simulator.splitRandom(), 0);
        this.process = new VirtualProcess(simulator);
        process.start();
        process.after(simulator.between(1, (int) cluster.settings.tickMillis()), this::tick);
    }

    private void tick() {
        step(SwimCore::tick);
        process.after(cluster.settings.tickMillis(), this::tick);
    }

    void step(Consumer<SwimCore> event) {
        core.advance(clock());
        event.accept(core);
        SwimOutput output = core.takeOutput();
        for (MemberStatus status : output.changes()) {
            simulator.trace(() -> id.node() + " sees " + status);
            if (cluster.hosts.length <= MAX_CHECKED_HOSTS) {
                check(status.member(), cluster.settings);
            }
            cluster.observer.accept(this, status);
        }
        for (SwimOutput.Send send : output.sends()) {
            unblocked(() -> cluster.send(this, send));
        }
    }

    void arrive(SwimOutput.Send send) {
        unblocked(() -> process.run(() -> step(member -> member.receive(send.message()))));
    }

    private void unblocked(Runnable task) {
        long wait = blockedUntil - simulator.now();
        if (wait > 0) {
            process.after(wait, task);
        } else {
            task.run();
        }
    }

    private long clock() {
        return (long) (simulator.now() * clockRate);
    }

    private void check(Member now, SwimSettings settings) {
        Member before = beliefs.put(now.id(), now);
        if (now.state() == MemberState.SUSPECT && !now.equals(before)) {
            suspectedAt.put(now.id(), clock());
        }
        if (before == null) {
            return;
        }
        RuleViolation.check(
                now.equals(before) || now.overrides(before),
                SwimRule.CLAIMS_ONLY_GROW,
                () -> id + " went from " + before + " to " + now);
        if (before.isLive() && now.state() == MemberState.DEAD) {
            RuleViolation.check(
                    before.state() == MemberState.SUSPECT
                            && clock() - suspectedAt.get(now.id()) >= settings.minSuspicionMillis(1),
                    SwimRule.DEATH_FOLLOWS_SUSPICION,
                    () -> id + " went from " + before + " to " + now);
        }
    }

    Optional<MemberStatus> statusOf(SwimHost other) {
        return core.view().find(other.id);
    }

    boolean sees(SwimHost other, MemberState state) {
        return statusOf(other)
                .filter(status -> status.member().state() == state)
                .isPresent();
    }
}
