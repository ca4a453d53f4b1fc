package io.quorate.gossip.swim;

import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import java.util.List;

/**
 * A claim as members pass it on.
 *
 * @param accusers the members whose probes failed, if it is suspected or dead
 * @param ageMillis how long ago it died or left, so that all members forget it at about the same time; otherwise 0
 */
public record Rumor(Member member, List<PeerId> accusers, long ageMillis) {
    /** More accusers would not shorten a suspicion. */
    public static final int MAX_ACCUSERS = 4;

    public Rumor {
        accusers = List.copyOf(accusers);
        if (accusers.size() > MAX_ACCUSERS) {
            throw new IllegalArgumentException(accusers.size() + " accusers, but the limit is " + MAX_ACCUSERS);
        }
        if (ageMillis < 0) {
            throw new IllegalArgumentException("ageMillis < 0: " + ageMillis);
        }
    }

    public static Rumor of(Member member) {
        return new Rumor(member, List.of(), 0);
    }
}
