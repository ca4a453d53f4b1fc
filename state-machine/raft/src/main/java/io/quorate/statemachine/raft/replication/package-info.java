/**
 * The senders from a Raft leader to its followers.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.raft.replication;
