package io.quorate.gossip.swim;

import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** What the parts of a {@link SwimCore} share, and the place where its output collects. */
final class SwimState {
    private static final int WORST_HEALTH = 8;

    final SwimSettings settings;
    final RandomGenerator random;
    final MemberTable table;
    final RumorQueue news = new RumorQueue();
    final Map<MembershipCounter, Long> counters = new EnumMap<>(MembershipCounter.class);

    Member self;
    /** The accusers in the last suspicion that this member refuted. */
    List<PeerId> refuted = List.of();
    /** Milliseconds for which this member has run; see {@link SwimCore#advance}. */
    long now;
    /** Lifeguard's local health multiplier, from 0. */
    int health;

    private List<SwimOutput.Send> sends = new ArrayList<>();
    private List<MemberStatus> changes = new ArrayList<>();

    SwimState(Member self, SwimSettings settings, RandomGenerator random) {
        this.self = self;
        this.settings = settings;
        this.random = random;
        this.table = new MemberTable(settings);
    }

    long period() {
        return settings.period().toMillis();
    }

    void adjustHealth(int penalty) {
        health = settings.lifeguard() ? Math.max(0, Math.min(WORST_HEALTH, health + penalty)) : 0;
    }

    void count(MembershipCounter counter) {
        counters.merge(counter, 1L, Long::sum);
    }

    /** Takes in a rumor about another member, and passes it on if it was news. */
    void learn(Rumor rumor) {
        if (table.merge(rumor, now)) {
            announce(rumor.member().id());
        }
    }

    /** Reports the status of a member to the listeners and to the other members. */
    void announce(PeerId id) {
        news.add(id);
        report(id);
    }

    void report(PeerId id) {
        changes.add(
                id.equals(self.id()) ? ownStatus() : table.status(table.find(id).orElseThrow()));
    }

    MemberStatus ownStatus() {
        return new MemberStatus(self, List.of(), refuted);
    }

    void send(Kind kind, Member to, long sequence) {
        send(kind, to, sequence, Optional.empty());
    }

    /** Sends a message with piggybacked news. News is not spent on a member that is unlikely to hear it. */
    void send(Kind kind, Member to, long sequence, Optional<Member> target) {
        List<Rumor> rumors = new ArrayList<>();
        if (!news.isEmpty() && table.isLive(to.id())) {
            for (PeerId id : news.take(table.live())) {
                rumors.add(
                        id.equals(self.id())
                                ? Rumor.of(self)
                                : table.rumor(table.find(id).orElseThrow(), now));
            }
        }
        sends.add(new SwimOutput.Send(to.address(), new SwimMessage(kind, self, belief(to), sequence, target, rumors)));
    }

    void sendTable(Kind kind, String address, Optional<Member> to) {
        List<Rumor> rumors =
                table.all().stream().map(member -> table.rumor(member, now)).toList();
        sends.add(new SwimOutput.Send(
                address, new SwimMessage(kind, self, to.flatMap(this::belief), 0, Optional.empty(), rumors)));
    }

    private Optional<Rumor> belief(Member to) {
        return table.find(to.id()).map(known -> table.rumor(known, now)).or(() -> Optional.of(Rumor.of(to)));
    }

    SwimOutput takeOutput() {
        SwimOutput output = new SwimOutput(sends, changes);
        sends = new ArrayList<>();
        changes = new ArrayList<>();
        return output;
    }
}
