package io.quorate.gossip.swim;

import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MembershipCounter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** SWIM's failure detector: direct and indirect probes, with Lifeguard's NACKs and its slower pace for a member that seems sick itself. */
final class Prober {
    /** Every fourth probe goes to the ring successor, so a lone failure is suspected within five periods at any size. */
    private static final int SUCCESSOR_EVERY = 4;

    private static final int MAX_RELAYS = 1024;

    private static final class Probe {
        final Member target;
        final long indirectAt;
        final long deadline;
        /** The relays that have sent no NACK. */
        final Set<PeerId> silentRelays = new HashSet<>();

        boolean indirect;
        boolean hasRelays;

        Probe(Member target, long indirectAt, long deadline) {
            this.target = target;
            this.indirectAt = indirectAt;
            this.deadline = deadline;
        }
    }

    private record Relay(Member requester, long sequence, long began, boolean nacked) {}

    private final SwimState state;
    private final Map<Long, Probe> probes = new LinkedHashMap<>();
    private final Map<Long, Relay> relays = new LinkedHashMap<>();
    /** The members that this round has not probed yet. */
    private final List<PeerId> round = new ArrayList<>();
    /** Begins at random, so that an answer to an earlier process confirms nothing. */
    private long sequence;

    private long begun;
    private long nextProbeAt;
    private long nextHintAt;

    Prober(SwimState state) {
        this.state = state;
        this.sequence = state.random.nextLong();
        this.nextProbeAt = state.random.nextLong(state.period());
    }

    long nextSequence() {
        return sequence++;
    }

    /** Adds a member that has become live to the current round. */
    void include(PeerId id) {
        if (round.size() < state.table.all().size()) {
            round.add(id);
        }
    }

    void tick() {
        probes.entrySet().removeIf(probe -> advance(probe.getKey(), probe.getValue()));
        relays.values().removeIf(relay -> state.now - relay.began() > state.period());
        relays.replaceAll((number, relay) -> nackIfLate(relay));
        if (state.now >= nextProbeAt) {
            nextProbeAt += state.period() * (state.health + 1);
            Optional<Member> target = ++begun % SUCCESSOR_EVERY == 0 ? state.table.successor(state.self.id()) : draw();
            target.ifPresent(member -> probe(member, nextProbeAt));
        }
    }

    /** Probes outside the regular order, once a period at most. A broken connection alone never makes a suspect. */
    void connectionBroke(String address) {
        if (state.now < nextHintAt
                || probes.values().stream()
                        .anyMatch(each -> each.target.address().equals(address))) {
            return;
        }
        for (Member member : state.table.all()) {
            if (member.state() == MemberState.ALIVE && member.address().equals(address)) {
                nextHintAt = state.now + state.period();
                probe(member, state.now + state.period() * (state.health + 1));
            }
        }
    }

    private Optional<Member> draw() {
        while (state.table.live() > 1) {
            if (round.isEmpty()) {
                state.table.all().stream().filter(Member::isLive).forEach(member -> round.add(member.id()));
            }
            PeerId drawn = round.set(state.random.nextInt(round.size()), round.get(round.size() - 1));
            round.remove(round.size() - 1);
            if (state.table.isLive(drawn)) {
                return state.table.find(drawn);
            }
        }
        return Optional.empty();
    }

    private void probe(Member target, long deadline) {
        long number = nextSequence();
        long timeout = state.settings.probeTimeout().toMillis() * (state.health + 1);
        probes.put(number, new Probe(target, state.now + timeout, deadline));
        state.send(Kind.PING, target, number);
    }

    /** Returns true if the probe has failed. */
    private boolean advance(long number, Probe probe) {
        if (!probe.indirect && state.now >= probe.indirectAt) {
            probe.indirect = true;
            List<Member> helpers = state.table.pick(
                    state.settings.fanout(),
                    member ->
                            member.state() == MemberState.ALIVE && !member.id().equals(probe.target.id()),
                    state.random);
            for (Member relay : helpers) {
                probe.hasRelays = true;
                probe.silentRelays.add(relay.id());
                state.send(Kind.PING_REQUEST, relay, number, Optional.of(probe.target));
            }
            return false;
        }
        if (state.now < probe.deadline) {
            return false;
        }
        state.count(MembershipCounter.FAILED_PROBES);
        state.adjustHealth(probe.hasRelays ? probe.silentRelays.size() : 1);
        state.learn(new Rumor(probe.target.withState(MemberState.SUSPECT), List.of(state.self.id()), 0));
        return true;
    }

    void relay(Member requester, long theirSequence, Member target) {
        if (relays.size() < MAX_RELAYS) {
            long number = nextSequence();
            relays.put(number, new Relay(requester, theirSequence, state.now, false));
            state.send(Kind.PING, target, number);
        }
    }

    /** The NACK leaves after half of the time that the requester still waits. */
    private Relay nackIfLate(Relay relay) {
        long wait = (state.period() - state.settings.probeTimeout().toMillis()) / 2;
        if (relay.nacked() || !state.settings.lifeguard() || state.now - relay.began() < wait) {
            return relay;
        }
        state.send(Kind.NACK, relay.requester(), relay.sequence());
        return new Relay(relay.requester(), relay.sequence(), relay.began(), true);
    }

    void ack(long number) {
        if (probes.remove(number) != null) {
            state.adjustHealth(-1);
        }
        Relay relay = relays.remove(number);
        if (relay != null) {
            state.send(Kind.ACK, relay.requester(), relay.sequence());
        }
    }

    void nack(PeerId relay, long number) {
        Probe probe = probes.get(number);
        if (probe != null) {
            probe.silentRelays.remove(relay);
        }
    }
}
