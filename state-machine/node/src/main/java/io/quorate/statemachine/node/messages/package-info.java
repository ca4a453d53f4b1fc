/** Runs the couriers that deliver messages between shards, on the nodes that lead the senders. */
package io.quorate.statemachine.node.messages;
