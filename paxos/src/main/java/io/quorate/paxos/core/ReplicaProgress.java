package io.quorate.paxos.core;

/**
 * The extent of a replica's log, as slots. What a checkpoint covers counts as logged and durable.
 *
 * @param base only a checkpoint covers the slots up to here
 * @param logged the last slot that was handed to the disk
 * @param durable the last slot that is on the disk
 * @param committed the last slot up to which this replica holds the chosen values
 * @param announced the last slot that any member has reported as chosen; at least {@code committed}
 * @param slowest on a leader, the slot up to which every member has the log; otherwise -1
 */
public record ReplicaProgress(long base, long logged, long durable, long committed, long announced, long slowest) {}
