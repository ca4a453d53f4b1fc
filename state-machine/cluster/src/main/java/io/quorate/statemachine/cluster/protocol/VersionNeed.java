package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;

/**
 * Something that still needs an older apply version than the one at which its shard is. It is no fault, but a build must keep that version
 * until nothing needs it.
 *
 * @param name the node of a member, or the slot of a standby or an archive
 * @param oldestVersion it needs this version and all later ones
 * @param currentVersion the version at which the shard is
 * @param known false for a member that does not answer, which counts as needing the first version of its log
 */
@Stable
public record VersionNeed(
        ShardId shard, Holder holder, String name, int oldestVersion, int currentVersion, boolean known) {
    /** What has the need. */
    public enum Holder {
        /** It has no checkpoints after the upgrade yet. */
        MEMBER,
        /** It has not received the upgrade. Once it has, the status of its own cluster lists its members. */
        STANDBY,
        /** It can restore points from before the upgrade. */
        ARCHIVE
    }

    /** Returns a sentence for an operator, with what ends the need. */
    public String describe() {
        String version = "apply version " + oldestVersion + " of shard " + shard;
        return switch (holder) {
            case MEMBER ->
                known
                        ? "member " + name + " needs " + version + " until it has checkpoints after the upgrade; run"
                                + " 'quorate shards upgrade " + shard + "'"
                        : "member " + name + " may need " + version + ": it does not answer";
            case STANDBY -> "standby '" + name + "' needs " + version + " until it has received the upgrade";
            case ARCHIVE ->
                "archive '" + name + "' needs " + version + " to restore points before its first state after the"
                        + " upgrade";
        };
    }
}
