package io.quorate.gossip.swim;

import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One member of SWIM (Das, Gupta and Motivala) with Lifeguard (Dadgar, Phillips and Currey). It stores nothing: after a restart it hears
 * what others claim of it, and refutes that. One thread at a time calls {@link #advance}, then an event, then {@link #takeOutput}.
 *
 * <p>It never declares a live member dead before it has itself suspected that member for the minimum time.
 */
public final class SwimCore {
    /** The table takes no further member beyond this. */
    public static final int MAX_MEMBERS = 16_384;

    private static final int MAX_TICKS_PER_STEP = 3;
    private static final int RECONNECT_PERIODS = 3;
    /** About so many members try each dead one per interval, at any size. */
    private static final int RECONNECTS_PER_DEAD = 8;

    private static final int SMALL_CLUSTER = 32;

    private final SwimState state;
    private final Prober prober;
    private final Refuter refuter;
    private final Seeds seeds;

    private long lastMillis;
    private long nextGossipAt;
    private long nextReconnectAt;
    private long nextExchangeAt;

    /** @param nowMillis the reading of the monotonic clock that {@link #advance} will get */
    public SwimCore(PeerId self, String address, SwimSettings settings, RandomGenerator random, long nowMillis) {
        this.state = new SwimState(new Member(self, address, 0, MemberState.ALIVE), settings, random);
        this.prober = new Prober(state);
        this.refuter = new Refuter(state);
        this.seeds = new Seeds(state);
        this.lastMillis = nowMillis;
        this.nextExchangeAt = random.nextLong(settings.exchangeInterval().toMillis());
    }

    /** Moves the time on, by three ticks at most, so that a pause of this process does not look like the silence of others. */
    public void advance(long nowMillis) {
        state.now += Math.max(0, Math.min(nowMillis - lastMillis, MAX_TICKS_PER_STEP * state.settings.tickMillis()));
        lastMillis = nowMillis;
    }

    /** Checks the timers. The shell calls this every {@link SwimSettings#tickMillis}. */
    public void tick() {
        if (!state.self.isLive()) {
            return;
        }
        refuter.tick();
        prober.tick();
        state.table.expireSuspicions(state.now).forEach(state::announce);
        seeds.tick();
        gossip();
        reconnect();
        exchange();
    }

    public void receive(SwimMessage message) {
        Member sender = message.from();
        if (!state.self.isLive()) {
            return;
        }
        if (message.to().filter(to -> !isSelf(to.member())).isPresent()) {
            state.count(MembershipCounter.MISADDRESSED);
        } else if (!isSelf(sender)) {
            absorb(message);
            answer(message);
        } else if (!sender.address().equals(state.self.address())) {
            refuter.meet(message);
            message.rumors().forEach(rumor -> hear(rumor, false));
        }
    }

    private void absorb(SwimMessage message) {
        Member sender = message.from();
        boolean joins = state.table.all().isEmpty();
        boolean wasLive = state.table.isLive(sender.id());
        // Without the buddy system, a suspect learns of its state by gossip only.
        message.to()
                .filter(to -> state.settings.lifeguard() || to.member().state() != MemberState.SUSPECT)
                .ifPresent(refuter::hear);
        hear(Rumor.of(sender), true);
        // A dead member that still talks is cut off in one direction, so it would accuse everyone.
        if (state.table.isLive(sender.id())) {
            message.rumors().forEach(rumor -> hear(rumor, !joins));
            if (!wasLive && message.kind() == Kind.ACK) {
                state.sendTable(Kind.EXCHANGE, sender.address(), Optional.of(sender));
            }
        }
    }

    /** @param spread false for the first table of a newcomer, which is news to no other member */
    private void hear(Rumor rumor, boolean spread) {
        PeerId id = rumor.member().id();
        if (isSelf(rumor.member())) {
            refuter.hear(rumor);
            return;
        }
        boolean wasLive = state.table.isLive(id);
        if (state.table.merge(rumor, state.now)) {
            state.report(id);
            if (spread) {
                state.news.add(id);
            }
            if (!wasLive && rumor.member().isLive()) {
                prober.include(id);
            }
        }
    }

    private void answer(SwimMessage message) {
        Member sender = message.from();
        switch (message.kind()) {
            case PING -> state.send(Kind.ACK, sender, message.sequence());
            case PING_REQUEST ->
                prober.relay(sender, message.sequence(), message.target().orElseThrow());
            case ACK -> prober.ack(message.sequence());
            case NACK -> prober.nack(sender.id(), message.sequence());
            case EXCHANGE -> state.sendTable(Kind.EXCHANGE_REPLY, sender.address(), Optional.of(sender));
            default -> {
                // The other kinds only carry rumors.
            }
        }
    }

    private void gossip() {
        if (!state.news.isEmpty() && state.now >= nextGossipAt) {
            nextGossipAt = state.now + state.settings.gossipInterval().toMillis();
            for (Member member : state.table.pick(state.settings.fanout(), Member::isLive, state.random)) {
                if (!state.news.isEmpty()) {
                    state.send(Kind.GOSSIP, member, 0);
                }
            }
        }
    }

    /** Pings a dead member, which heals a partition: it refutes its death in the answer. */
    private void reconnect() {
        if (state.now >= nextReconnectAt) {
            nextReconnectAt = state.now + RECONNECT_PERIODS * state.period();
            state.table.forget(state.now).forEach(state.news::remove);
            List<Member> dead = state.table.dead();
            if (state.random.nextInt(state.table.live()) < RECONNECTS_PER_DEAD * dead.size()) {
                state.send(Kind.PING, dead.get(state.random.nextInt(dead.size())), prober.nextSequence());
            }
        }
    }

    /** Repairs what gossip has missed. Each doubling of a large cluster adds one interval to the mean time between exchanges. */
    private void exchange() {
        if (state.now >= nextExchangeAt) {
            nextExchangeAt = state.now + state.settings.exchangeInterval().toMillis();
            int doublings = Integer.SIZE - Integer.numberOfLeadingZeros((state.table.live() - 1) / SMALL_CLUSTER);
            if (state.random.nextInt(1 + doublings) == 0) {
                for (Member member : state.table.pick(1, Member::isLive, state.random)) {
                    state.sendTable(Kind.EXCHANGE, member.address(), Optional.of(member));
                }
            }
        }
    }

    /** Replaces the seed addresses. */
    public void setSeeds(Collection<String> addresses) {
        seeds.set(addresses);
    }

    /** Notes that the transport has lost its connection to an address. */
    public void connectionBroke(String address) {
        if (state.self.isLive()) {
            prober.connectionBroke(address);
        }
    }

    /** Marks a member as having left, if it is dead. */
    public void evict(PeerId id) {
        state.table
                .find(id)
                .filter(member -> member.state() == MemberState.DEAD)
                .ifPresent(member -> state.learn(Rumor.of(member.withState(MemberState.LEFT))));
    }

    /** Announces that this member leaves, unless another process holds its id. Later events have no effect. */
    public void leave() {
        state.self = state.self.withState(MemberState.LEFT);
        if (!refuter.yields()) {
            for (Member member : state.table.pick(3 * state.settings.fanout(), Member::isLive, state.random)) {
                state.send(Kind.GOSSIP, member, 0);
            }
        }
    }

    public SwimOutput takeOutput() {
        return state.takeOutput();
    }

    public MembershipView view() {
        List<MemberStatus> members = new ArrayList<>(List.of(state.ownStatus()));
        state.table.all().forEach(member -> members.add(state.table.status(member)));
        members.sort(Comparator.comparing(status -> status.member().id()));
        return new MembershipView(
                state.self.id(),
                members,
                state.health,
                refuter.duplicateOf(),
                seeds.unanswered(),
                Map.copyOf(state.counters));
    }

    private boolean isSelf(Member member) {
        return member.id().equals(state.self.id());
    }
}
