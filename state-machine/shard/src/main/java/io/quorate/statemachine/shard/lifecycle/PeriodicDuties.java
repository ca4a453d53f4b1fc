package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.StateFacts;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.stripe.StripedObjects.Listing;

/** Tells from a replica's state whether it has work that no event starts, so that it must keep its ticks. */
final class PeriodicDuties {
    private PeriodicDuties() {}

    static boolean exist(AppliedState state) {
        StateFacts facts = state.facts();
        return state.isWitness()
                || state.feed().hasSinks()
                || facts.timers().pending() > 0
                || !facts.slots().isEmpty()
                || !facts.objects().equals(Listing.EMPTY)
                || facts.standing().standby()
                || !facts.standing().guard().equals(ShardGuard.ABSENT);
    }
}
