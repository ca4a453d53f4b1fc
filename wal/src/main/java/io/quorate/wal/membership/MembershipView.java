package io.quorate.wal.membership;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one member believes at one moment.
 *
 * @param members all that it knows, itself included, in the order of their ids
 * @param localHealth Lifeguard's score, from 0 (healthy) to 8. The member's probes wait this many times longer, plus one
 * @param duplicateOf the address of another process that holds this member's id. This one yields until that one is silent
 * @param unanswered seed addresses at which no member is known: the process is down, unreachable, or does not run the protocol
 */
@Stable
public record MembershipView(
        PeerId self,
        List<MemberStatus> members,
        int localHealth,
        Optional<String> duplicateOf,
        List<String> unanswered,
        @Internal Map<MembershipCounter, Long> counters) {
    public MembershipView {
        members = List.copyOf(members);
        unanswered = List.copyOf(unanswered);
        counters = Map.copyOf(counters);
    }

    public Optional<MemberStatus> find(PeerId id) {
        return members.stream().filter(each -> each.member().id().equals(id)).findFirst();
    }

    /**
     * Returns the live member with the lowest id. The coordinator is <em>unfenced</em>: each side of a partition has its own, and members
     * disagree for a moment after each change. Give it only work that may be done twice.
     */
    public Optional<PeerId> coordinator() {
        return members.stream()
                .map(MemberStatus::member)
                .filter(Member::isLive)
                .map(Member::id)
                .findFirst();
    }

    /** Returns true if this process is the {@link #coordinator}. */
    public boolean coordinates() {
        return duplicateOf.isEmpty() && coordinator().equals(Optional.of(self));
    }

    @Internal
    public long count(MembershipCounter counter) {
        return counters.getOrDefault(counter, 0L);
    }
}
