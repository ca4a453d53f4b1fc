/**
 * One heartbeat from node to node for all shards that have nothing to send, instead of one for each shard and follower.
 *
 * <p>Guarantee: a follower's election timeout is put off by such a heartbeat only in the term in which its sender leads the group, and
 * for no longer than by one of Ratis' own. Heartbeats decide when an election begins, never what is committed or read; so a lost, late or
 * repeated one costs time at worst, and whoever does not take them is sent Ratis' own.
 */
package io.quorate.statemachine.raft.heartbeat;
