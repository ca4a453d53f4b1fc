package io.quorate.wal.apply;

import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.slot.SlotNeed;
import io.quorate.wal.slot.Slots;
import io.quorate.wal.stripe.StripedObjects;
import java.util.Objects;
import java.util.Optional;

/**
 * What entries of the log's own change, besides writer sessions.
 *
 * @param versions by which entries are applied
 * @param slots replication slots
 * @param objects striped objects
 * @param followed whether the log follows another one
 * @param numbering the revisions and epochs of its entries
 */
public record SystemState(
        AgreedVersions versions,
        Slots slots,
        StripedObjects objects,
        FollowedLog followed,
        CurrentNumbering numbering) {
    /** For a log in its first timeline. */
    public SystemState(AgreedVersions versions, Slots slots, StripedObjects objects, FollowedLog followed) {
        this(versions, slots, objects, followed, new CurrentNumbering(Numbering.FIRST));
    }

    public SystemState {
        Objects.requireNonNull(versions, "versions");
        Objects.requireNonNull(slots, "slots");
        Objects.requireNonNull(objects, "objects");
        Objects.requireNonNull(followed, "followed");
    }

    /**
     * What must stay on this replica for slots; empty if they need nothing. What they need and lies in stripes may go.
     */
    public Optional<SlotNeed> need() {
        return slots.need().map(need -> new SlotNeed(need.since(), objects.firstNotCold(need.first())));
    }
}
