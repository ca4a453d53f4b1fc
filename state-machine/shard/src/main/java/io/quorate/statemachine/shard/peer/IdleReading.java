package io.quorate.statemachine.shard.peer;

/**
 * The time that a replica has counted since its last batch. It is a lower bound, so it stays true for any replica at the same batch.
 *
 * @param index the replica had applied the log at least this far
 * @param loggedMillis the cluster time of its last batch
 */
public record IdleReading(long index, long loggedMillis, long idleMillis) {}
