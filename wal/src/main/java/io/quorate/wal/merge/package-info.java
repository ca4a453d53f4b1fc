/**
 * The values of multi-master shards, in which every replica takes writes and concurrent writes are merged.
 *
 * <p>API: internal.
 */
package io.quorate.wal.merge;
