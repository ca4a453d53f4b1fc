package io.quorate.gossip.swim;

import io.quorate.gossip.swim.SwimMessage.Kind;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MembershipCounter;
import java.util.Optional;

/**
 * Answers claims about this member by raising its incarnation number. A claim that it has another address is either left over from
 * before a move, or comes from a second process with the same id. So this member pings that address first, and yields while it answers.
 */
final class Refuter {
    private record Rival(Member member, long deadline, boolean answered) {}

    private final SwimState state;
    private Optional<Rival> rival = Optional.empty();
    private long nextPingAt;

    Refuter(SwimState state) {
        this.state = state;
    }

    Optional<String> duplicateOf() {
        return rival.filter(Rival::answered).map(other -> other.member().address());
    }

    boolean yields() {
        return rival.isPresent();
    }

    void hear(Rumor rumor) {
        Member claim = rumor.member();
        boolean elsewhere = !claim.address().equals(state.self.address());
        if (claim.incarnation() < state.self.incarnation() || !elsewhere && !claim.overrides(state.self)) {
            return;
        }
        if (rival.isPresent()) {
            Rival old = rival.get();
            if (elsewhere && claim.overrides(old.member())) {
                rival = Optional.of(new Rival(claim, old.deadline(), old.answered()));
            }
        } else if (elsewhere && claim.isLive()) {
            rival = Optional.of(new Rival(claim, state.now + state.period(), false));
            nextPingAt = state.now;
        } else {
            if (!rumor.accusers().isEmpty()) {
                state.refuted = rumor.accusers();
            }
            if (claim.state() == MemberState.SUSPECT) {
                state.adjustHealth(1);
            }
            outbid(claim);
        }
    }

    /** Handles a message from another process with this member's id. If both check each other, the lower address keeps the id. */
    void meet(SwimMessage message) {
        Member twin = message.from();
        if (message.kind() == Kind.PING) {
            boolean keeps = rival.isEmpty() || state.self.address().compareTo(twin.address()) < 0;
            if (keeps && twin.incarnation() == state.self.incarnation()) {
                outbid(twin);
            }
            state.send(Kind.ACK, twin, message.sequence());
        } else if (message.kind() == Kind.ACK && rival.isPresent() && twin.incarnation() >= state.self.incarnation()) {
            long silence = state.settings.minSuspicionMillis(state.table.live());
            rival = Optional.of(new Rival(twin, state.now + silence, true));
        } else if (message.kind() == Kind.EXCHANGE) {
            state.sendTable(Kind.EXCHANGE_REPLY, twin.address(), Optional.of(twin));
        } else if (message.kind() == Kind.EXCHANGE_REPLY) {
            hear(Rumor.of(twin));
        }
    }

    void tick() {
        if (rival.isEmpty()) {
            return;
        }
        if (state.now >= rival.get().deadline()) {
            outbid(rival.get().member());
        } else if (state.now >= nextPingAt) {
            nextPingAt = state.now + state.period() / (rival.get().answered() ? 1 : 4);
            state.send(Kind.PING, rival.get().member(), 0);
        }
    }

    private void outbid(Member claim) {
        rival = Optional.empty();
        state.self = new Member(claim.id(), state.self.address(), claim.incarnation() + 1, MemberState.ALIVE);
        state.count(MembershipCounter.REFUTATIONS);
        state.announce(claim.id());
    }
}
