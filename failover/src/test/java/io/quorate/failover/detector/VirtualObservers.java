package io.quorate.failover.detector;

import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.Slowdown;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Detectors that poll each other in virtual time. All nodes vote in the metadata shard, which the first one leads. */
final class VirtualObservers {
    private static final long STEP_MILLIS = 50;

    private final List<Machine> machines = new ArrayList<>();
    private final List<Peer> members = new ArrayList<>();
    private long now;

    /** Returns with all nodes healthy, and no events. */
    VirtualObservers(int count) {
        for (int number = 1; number <= count; number++) {
            members.add(new Peer(peer(number), "host" + number + ":1", Role.VOTER));
        }
        members.forEach(member -> machines.add(new Machine(member.id(), STEP_MILLIS * 3 * machines.size())));
        run(6000);
        machines.forEach(machine -> machine.events.clear());
    }

    static PeerId peer(int number) {
        return new PeerId(new NodeId("n" + number), new Incarnation(number));
    }

    Machine node(int number) {
        return machines.get(number - 1);
    }

    ReplicaVitals replica(ShardId shard, long epoch, int leader, long lag, String haltedBy) {
        return new ReplicaVitals(
                shard,
                Generation.FIRST,
                epoch,
                leader == 0 ? Optional.empty() : Optional.of(peer(leader)),
                members,
                lag,
                false,
                !haltedBy.isEmpty(),
                haltedBy);
    }

    List<Peer> members() {
        return members;
    }

    void isolate(int number) {
        for (Machine other : machines) {
            other.unreachable.add(peer(number));
            node(number).unreachable.add(other.id);
        }
    }

    void heal() {
        machines.forEach(machine -> machine.unreachable.clear());
    }

    List<HealthEvent> events() {
        return machines.stream().flatMap(machine -> machine.events.stream()).toList();
    }

    void run(long millis) {
        for (long end = now + millis; now < end; now += STEP_MILLIS) {
            machines.forEach(Machine::step);
        }
    }

    private record Call(HealthDetector.Poll poll, long deadline, boolean lost) {}

    /** A node whose faults a test sets. */
    final class Machine {
        final List<HealthEvent> events = new ArrayList<>();
        final List<ReplicaVitals> replicas = new ArrayList<>(List.of(replica(ShardId.METADATA, 1, 1, 0, "")));
        final Map<PeerId, String> addresses = new HashMap<>();
        final Set<PeerId> unreachable = new HashSet<>();
        final Set<PeerId> suspected = new HashSet<>();
        ProbeResult disk = new ProbeResult(500, "", false);
        boolean killed;
        boolean paused;
        boolean monitored = true;
        long clockOffset;
        Slowdown slowdown = Slowdown.NONE;
        long answerMillis;

        private final PeerId id;
        private final HealthDetector detector;
        private final List<Call> calls = new ArrayList<>();
        private HealthDetector.Step latest;
        private long nextTick;
        private long probeStart = -1;

        Machine(PeerId id, long firstTick) {
            this.id = id;
            nextTick = firstTick;
            detector = new HealthDetector(id, HealthSettings.lan(), 1, 0);
            members.forEach(member -> addresses.put(member.id(), member.address()));
        }

        HealthReport report() {
            return latest.report();
        }

        /** Returns the state and cause that this node gives another. */
        String sees(int number) {
            return text(report().node(peer(number)).orElseThrow().health());
        }

        String seesReplica(int number) {
            return text(metadata().replica(peer(number)).orElseThrow().health());
        }

        ShardAssessment metadata() {
            return report().shard(ShardId.METADATA).orElseThrow();
        }

        List<Health> history(int number) {
            return events.stream()
                    .filter(event -> event.peer().equals(peer(number)))
                    .map(event -> event.now().state())
                    .toList();
        }

        private String text(Assessment health) {
            return health.state() + " " + health.cause();
        }

        private void step() {
            if (killed || paused || !monitored) {
                return;
            }
            if (now >= nextTick) {
                tick();
            }
            calls.removeIf(call -> {
                Optional<PollResult> result = resultOf(call);
                result.ifPresent(each -> detector.polled(call.poll().peer(), each, now + clockOffset));
                return result.isPresent();
            });
            if (probeStart >= 0 && now - probeStart >= disk.micros() / 1000) {
                probeStart = -1;
                detector.probed(disk);
            }
        }

        private void tick() {
            nextTick = now + detector.tickInterval().toMillis();
            detector.sampled(new LocalSample(addresses, replicas, suspected), now + clockOffset);
            detector.allowFor(slowdown);
            latest = detector.tick(now + clockOffset);
            events.addAll(latest.events());
            latest.polls()
                    .forEach(poll -> calls.add(
                            new Call(poll, now + poll.timeout().toMillis(), unreachable.contains(poll.peer()))));
            if (latest.probesDisk()) {
                probeStart = now;
            }
        }

        private Optional<PollResult> resultOf(Call call) {
            Machine target = node((int) call.poll().peer().incarnation().value());
            if (now >= call.deadline()) {
                return Optional.of(PollResult.Missed.SILENCE);
            }
            long askedAt = call.deadline() - call.poll().timeout().toMillis();
            if (call.lost() || target.paused || now - askedAt < target.answerMillis) {
                return Optional.empty();
            }
            if (target.killed || !call.poll().address().equals(target.addresses.get(target.id))) {
                return Optional.of(new PollResult.Missed(HealthCause.REFUSED, "refused"));
            }
            if (!target.monitored || target.latest == null) {
                return Optional.of(new PollResult.Unmonitored());
            }
            target.detector.calledBy(id, now + target.clockOffset);
            PollResult.Answered all = target.latest.answer();
            return Optional.of(new PollResult.Answered(
                    all.peer(),
                    all.vitals(),
                    all.version(),
                    all.replicas().filter(list -> all.version() != call.poll().knownVersion())));
        }
    }
}
