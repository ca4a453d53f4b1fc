/**
 * The senders from a Raft leader to its followers.
 */
package io.quorate.statemachine.raft.replication;
