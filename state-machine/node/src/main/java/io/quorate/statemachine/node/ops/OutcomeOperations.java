package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Both sides of the call by which a reader checks entries that it has read, before it delivers them. Blocking. */
public final class OutcomeOperations {

    private OutcomeOperations() {}

    static LogOps.Outcomes answer(ManagedShard shard, LogOps.Range request, UnreadSlots unread) {
        LogOps.Outcomes outcomes = answer(shard, request);
        request.slot().ifPresent(slot -> unread.noteRead(shard, slot, request.last()));
        return outcomes;
    }

    static LogOps.Outcomes answer(ManagedShard shard, LogOps.Range request) {
        Lsn first = request.first();
        Lsn last = request.last();
        if (first.compareTo(last) > 0) {
            throw new AdminException(
                    AdminError.INVALID, "the first entry " + first + " is after the last entry " + last);
        }
        // A new leader may not have applied the pause that precedes these entries yet.
        if (shard.status().applied().compareTo(last) < 0) {
            throw new AdminException(AdminError.BEHIND, "this replica has not applied entry " + last + " yet");
        }
        request.slot().ifPresent(slot -> requireActive(SlotOperations.list(shard), request.shard(), slot));
        EntryOutcomes outcomes;
        try {
            outcomes = shard.shipping().outcomes(first, last);
        } catch (ReadUnavailableException e) {
            throw new AdminException(AdminError.NOT_LEADER, e.getMessage(), e);
        }
        return new LogOps.Outcomes(
                outcomes.knownFrom(),
                outcomes.withoutEffect().stream().sorted().toList(),
                request.details() ? Optional.of(shard.shipping().details(first, last)) : Optional.empty());
    }

    /** Asks the shard's leader. */
    public static EntryOutcomes ask(ClusterCalls calls, ShardId shard, Optional<String> slot, Lsn first, Lsn last) {
        LogOps.Outcomes answer = calls.onLeader(LogOps.OUTCOMES, new LogOps.Range(shard, first, last, slot, false));
        return new EntryOutcomes(answer.knownFrom(), Set.copyOf(answer.withoutEffect()));
    }

    static SlotInfo requireActive(List<SlotInfo> slots, ShardId shard, String slot) {
        SlotInfo found = slots.stream()
                .filter(each -> each.name().equals(slot))
                .findFirst()
                .orElseThrow(() -> new AdminException(AdminError.REFUSED, "shard " + shard + " has no slot " + slot));
        if (!found.isActive()) {
            throw new AdminException(AdminError.REFUSED, "slot " + slot + " is " + found.condition());
        }
        return found;
    }
}
