/** Hosts the replicas of shards without a leader: their store, their checkpoints and their face to clients. */
package io.quorate.statemachine.shard.multimaster;
