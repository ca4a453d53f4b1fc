package io.quorate.failover.operations.rejoin;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.wal.log.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * The former primary's log as it was saved and confirmed. The shard is removed only while it has no further write. Pure.
 *
 * @param history its timelines
 */
public record FencedLog(UUID group, long lsn, Optional<Bytes> history) {
    static FencedLog of(ReplicaStatus leader) {
        return new FencedLog(leader.descriptor().orElseThrow().groupId(), leader.appliedLsn(), leader.history());
    }

    /** A fenced shard still logs control entries, but only a new timeline can bring it a write. */
    String version() {
        String json = AdminJson.write(new FencedLog(group, history.isPresent() ? 0 : lsn, history))
                .toString();
        return UUID.nameUUIDFromBytes(json.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** @param place where it was saved */
    void requireUnchanged(ReplicaStatus now, String place) {
        if (now.catchingUp()) {
            throw new RejoinException(
                    Reason.UNAVAILABLE,
                    "the leader of shard " + now.shard() + " cannot apply its log: "
                            + now.problem().orElse("") + "; nothing was changed");
        }
        if (!of(now).group().equals(group)) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + now.shard() + " was recreated or recovered while " + place
                            + " was written, or since; nothing was changed");
        }
        boolean stayedFenced =
                now.fork().isPresent() && history.isPresent() && now.history().equals(history);
        if (!now.isStandby() || now.appliedLsn() > lsn && !stayedFenced) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + now.shard() + " took entries while " + place
                            + " was written, or since; nothing was changed");
        }
    }
}
