package io.quorate.wal.engine;

import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A replica's latest evidence that its group has a working leader.
 *
 * @param silence on a follower, the time since its leader's last message; on a leader, the time within which a majority has answered
 * @param electionTimeout the longest silence that the engine tolerates
 */
public record LeaderContact(Duration silence, Duration electionTimeout) {
    /** Returns the shortest time within which a majority was heard, given the silence of each peer that was heard at all. */
    public static Optional<Duration> ofMajority(GroupVoters group, Map<PeerId, Duration> silences) {
        List<Map.Entry<PeerId, Duration>> latestFirst = new ArrayList<>(silences.entrySet());
        latestFirst.sort(Map.Entry.comparingByValue());
        Set<PeerId> heard = new HashSet<>();
        for (Map.Entry<PeerId, Duration> peer : latestFirst) {
            heard.add(peer.getKey());
            if (group.voters().isMajority(heard)) {
                return Optional.of(peer.getValue());
            }
        }
        return Optional.empty();
    }
}
