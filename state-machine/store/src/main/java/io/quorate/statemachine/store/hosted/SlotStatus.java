package io.quorate.statemachine.store.hosted;

import io.quorate.wal.slot.Slot;

/**
 * A replication slot as a replica sees it.
 *
 * @param lagEntries applied here and not confirmed by the slot's reader
 * @param heldBytes of log that it holds back, in whole segments: on this replica's disk, and what of it lies in stripes over nodes
 */
public record SlotStatus(Slot slot, long lagEntries, long heldBytes) {}
