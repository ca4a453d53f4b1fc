/**
 * A shard's log on its way to a standby, which is a shard of another group, most often of another cluster: the forms that it travels in,
 * and what a log that follows another one takes. Pure.
 *
 * <p>Guarantees: a standby has the entries of its primary under their LSNs, each once and without a gap, or says what it lacks; a log that
 * went on without the standby, or that the standby went on without, is told from the one that it follows, by {@link
 * io.quorate.wal.ship.LogHistory}.
 */
package io.quorate.wal.ship;
