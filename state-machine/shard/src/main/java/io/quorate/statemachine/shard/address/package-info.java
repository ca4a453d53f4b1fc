/**
 * Finds peers by their identity. The address in a shard's configuration is only the one that a peer had when it was added; each node's
 * address book says where the peer is now, and needs no quorum to learn that.
 */
package io.quorate.statemachine.shard.address;
