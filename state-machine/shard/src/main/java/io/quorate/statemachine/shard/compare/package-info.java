/**
 * Compares replicas: the checksums of their logs continually, and the digests of their states in the background or on request. A replica is
 * stopped only on proof of a difference, and its data is kept.
 */
package io.quorate.statemachine.shard.compare;
