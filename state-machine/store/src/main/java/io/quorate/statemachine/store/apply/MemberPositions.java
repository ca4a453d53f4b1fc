package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.apply.AbsenceRule.Member;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Remembers how far the other members of a shard have the log, also while they are silent. Not thread-safe. */
final class MemberPositions {
    private Map<PeerId, Member> members = new HashMap<>();
    private long firstIndex;
    private boolean surveyed;

    /** @param answers the applied index of each other member; empty for one that is silent */
    void surveyed(Map<Peer, OptionalLong> answers, long logFirstIndex) {
        Map<PeerId, Member> next = new HashMap<>();
        answers.forEach((peer, answer) -> {
            Member before =
                    members.getOrDefault(peer.id(), Member.unasked(peer.role().holdsData()));
            next.put(peer.id(), before.after(answer, logFirstIndex));
        });
        members = next;
        firstIndex = logFirstIndex;
        surveyed = true;
    }

    boolean isSurveyed() {
        return surveyed;
    }

    /** Takes an index that every member is known to have. */
    void allHave(long index) {
        members.replaceAll((id, member) -> member.atLeast(index));
    }

    /** Returns the lowest index of any member; -1 if no other member is known. */
    long slowest() {
        return members.values().stream().mapToLong(Member::index).min().orElse(-1);
    }

    /** As {@link AbsenceRule#neededAfter}. */
    long neededAfter() {
        return AbsenceRule.neededAfter(members.values(), firstIndex);
    }
}
