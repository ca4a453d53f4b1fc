package io.quorate.statemachine.cluster.status;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The oldest apply versions that a replica and the copies of its log may have to replay. Each needs all later versions too.
 *
 * @param replica the oldest version among its checkpoints, or that of the log's beginning if it has none
 * @param standbys the version at which each standby continues, by slot; only a leader reports them
 * @param archives the version at the earliest point that each archive can restore, by slot; only a leader reports them
 */
public record NeededVersions(int replica, Map<String, Integer> standbys, Map<String, Integer> archives) {
    public NeededVersions {
        standbys = Collections.unmodifiableMap(new TreeMap<>(standbys));
        archives = Collections.unmodifiableMap(new TreeMap<>(archives));
    }
}
