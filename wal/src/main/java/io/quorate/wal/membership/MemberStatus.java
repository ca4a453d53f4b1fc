package io.quorate.wal.membership;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;
import java.util.List;

/**
 * A member and its accusers. Each list has the first four at most, in the order in which this member heard of them.
 *
 * @param suspectedBy the members whose probes failed, if it is suspected or dead
 * @param refuted the accusers in the last suspicion that it refuted. If one name appears for many members, that accuser is the sick one
 */
@Stable
public record MemberStatus(Member member, List<PeerId> suspectedBy, List<PeerId> refuted) {
    public MemberStatus {
        suspectedBy = List.copyOf(suspectedBy);
        refuted = List.copyOf(refuted);
    }
}
