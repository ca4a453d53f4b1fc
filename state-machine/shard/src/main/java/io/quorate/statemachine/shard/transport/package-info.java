/**
 * Carries the messages of engines other than Raft between nodes, over gRPC on the node's port. Memory is bounded for each destination,
 * and no caller ever waits for the network.
 */
package io.quorate.statemachine.shard.transport;
