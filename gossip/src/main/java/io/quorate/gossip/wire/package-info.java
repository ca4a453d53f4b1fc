/**
 * The binary form of the messages between the replicas of a multi-master shard. A packet is decoded whole or refused by name.
 */
package io.quorate.gossip.wire;
