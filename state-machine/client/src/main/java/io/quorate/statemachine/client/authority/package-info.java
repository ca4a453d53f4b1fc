/**
 * Decides which replicas may serve, from facts that only grow and that any node can pass on without a quorum. Pure.
 */
package io.quorate.statemachine.client.authority;
