/**
 * Sends a shard's log to its standbys: from the shard's leader, one thread for each replication slot that has a target.
 *
 * <p>Guarantees: a standby is sent each entry from where it is, in order, as long as the slot holds the log; where the log does not reach back
 * that far, the state comes first. Nothing is confirmed before a majority of the standby has it on disk. A slow standby holds nobody else
 * back, but the log on this side.
 */
package io.quorate.statemachine.cluster.ship;
