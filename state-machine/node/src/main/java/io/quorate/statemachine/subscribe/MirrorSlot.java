package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.Optional;

/**
 * The slot of a {@link Mirror} in its source. Blocking.
 *
 * @param isNew whether this run of the mirror has created it
 */
public record MirrorSlot(ShardId shard, String name, boolean isNew) {
    /** Creates the slot unless it exists. The source retains its changes from then on, even if the target cannot be reached yet. */
    public static MirrorSlot ensure(ClusterAdmin source, ShardId shard, String name) {
        MirrorSlot existing = new MirrorSlot(shard, name, false);
        Optional<SlotInfo> found = existing.find(source);
        if (found.isEmpty()) {
            source.typed().changeSlot(shard, SlotCommand.of(Operation.CREATE, name));
            return new MirrorSlot(shard, name, true);
        }
        if (!found.get().target().isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "slot " + name + " of shard " + shard + " feeds a standby or an archive; choose another name");
        }
        return existing;
    }

    Optional<SlotInfo> find(ClusterAdmin source) {
        return source.typed().slots(shard).stream()
                .filter(slot -> slot.name().equals(name))
                .findAny();
    }

    /** Returns whether a reader has ever confirmed an entry. */
    boolean isUsed(ClusterAdmin source) {
        return NodeModules.calls(source)
                .onLeader(LogOps.SLOT_USE, new LogOps.OfSlot(shard, name))
                .confirmed();
    }

    /** Confirms the slot's own position, which releases nothing and makes it {@link #isUsed}. */
    void claim(ClusterAdmin source, Lsn position) {
        source.typed().changeSlot(shard, new SlotCommand(Operation.CONFIRM, name, position, 0));
    }

    /** Drops a slot that was created for a mirror which is then refused, because it would retain the log indefinitely. */
    void dropIfUnneeded(ClusterAdmin source) {
        if (isNew && find(source).isPresent() && !isUsed(source)) {
            source.typed().changeSlot(shard, SlotCommand.of(Operation.DROP, name));
        }
    }
}
