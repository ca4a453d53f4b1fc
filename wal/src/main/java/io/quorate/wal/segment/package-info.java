/**
 * The log in segment files: group commit, reads by LSN and by time, recovery, truncation at both ends.
 *
 * <p>Guarantees: an entry whose append returned with {@link io.quorate.wal.segment.Durability#GROUP_COMMIT} or {@code SYNC} is found
 * after any crash; no entry is found that was not appended; they keep their order, without a hole. A torn tail is cut and reported; damage
 * of anything else is refused with file and offset. Equal entries make equal sealed segments, byte for byte, wherever they are written.
 */
package io.quorate.wal.segment;
