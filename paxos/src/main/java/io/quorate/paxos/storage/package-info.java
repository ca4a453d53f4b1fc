/**
 * The acceptor log: one {@link io.quorate.wal.segment.SegmentedLog} that holds the promises and votes of all Paxos groups of a node.
 *
 * <p>A record that was reported durable is found after any crash, until a later record replaces it. A crash keeps a prefix of each
 * group's records. Damage is named by file and offset, and is never taken for the absence of a record.
 */
package io.quorate.paxos.storage;
