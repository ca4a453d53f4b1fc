package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;

/** What a step asks of its node. If an action fails, a later step asks again. */
public sealed interface LineageAction {
    /** Sends the family to a partner, and ends with {@link LineageEvent.CallEnded}. */
    record Call(Partner partner) implements LineageAction {}

    /** Warns that a partner has begun to refuse the calls. */
    record WarnOfRefusal(Partner partner, String reason) implements LineageAction {}

    /** Refuses the note that has arrived. */
    record RefuseNote(String reason) implements LineageAction {}

    /** Makes a primary a standby, with a history that continues its own. */
    record Demote(ShardDescriptor shard, LogHistory continuation, Side successor) implements LineageAction {}

    /** Waits until a leader has applied its whole log, and ends with {@link LineageEvent.CaughtUp}. */
    record CatchUp(ShardDescriptor shard) implements LineageAction {}

    /** Stops a standby's wait for its primary, drops this guard, and ends with {@link LineageEvent.StoodDown}. */
    record StandDown(ShardDescriptor shard, Optional<ShardGuard> guard, Link confirmation) implements LineageAction {}

    /** Records what a promoted shard lacks of the primary of one link, and ends with {@link LineageEvent.Reported}. */
    record RecordLosses(ShardDescriptor shard, List<Loss> losses, long linkStamp) implements LineageAction {}

    /** @param event tells this loss from the shard's others */
    record Loss(String event, String message) {}
}
