/**
 * The log of a replica of a multi-master shard: the batches of all origins, in causal order, in one {@link
 * io.quorate.wal.segment.SegmentedLog}. What was reported durable is found after any crash until it is collected. Damage is named, and is
 * never taken for the absence of a write.
 */
package io.quorate.gossip.storage;
