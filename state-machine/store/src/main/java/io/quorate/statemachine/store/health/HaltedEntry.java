package io.quorate.statemachine.store.health;

import io.quorate.wal.log.Lsn;

/**
 * The entry at which a replica has halted, because its application cannot apply it or because it is held.
 *
 * @param lsn the entry
 * @param index consensus index of its batch
 * @param checksum of the entry
 * @param held true if it was not tried, since it is held
 * @param cause what the application said
 */
public record HaltedEntry(Lsn lsn, long index, int checksum, boolean held, String cause) {}
