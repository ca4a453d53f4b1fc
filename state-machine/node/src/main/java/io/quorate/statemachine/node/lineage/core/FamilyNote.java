package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;

/**
 * What one side tells another of their family. It travels as JSON in a {@code NoteLink}.
 *
 * @param attachment present if the sender is about to ship to the receiver
 */
public record FamilyNote(Side from, UUID root, Family family, Optional<Family.Attachment> attachment) {
    /**
     * The sender's role on the shard was checked. A note also makes a node call the sides that it names, with the node's own rights, so a
     * shard of another name is believed only if it ships here, if a known side has that name, or if it has a secret of the family. Any other
     * still gets an answer, without the secrets.
     */
    boolean isBelievedBy(ShardId shard, Family known) {
        return attachment.isPresent()
                || from.shard().equals(shard)
                || known.sites().stream().anyMatch(site -> site.side().shard().equals(from.shard()))
                || !Collections.disjoint(known.secrets(), family.secrets());
    }

    /**
     * The receiver's cluster, how its node serves the log now, and all that it knows of the family.
     *
     * @param halves whether the shard was split or replaced within its cluster, and the node has a successor that takes writes
     * @param seesHalf whether the node knows of a half that takes writes in any cluster. That is a rival only of a shard that was not split
     * @param namesake whether the node has a shard of this name that takes writes to an unrelated log
     */
    public record Answer(
            ClusterId cluster,
            ShardRole role,
            Family family,
            @IfSet boolean halves,
            @IfSet boolean seesHalf,
            @IfSet boolean namesake) {
        /** Returns true if the shard or its local successors take writes. */
        public boolean takesWrites() {
            return role == ShardRole.PRIMARY || halves;
        }
    }
}
