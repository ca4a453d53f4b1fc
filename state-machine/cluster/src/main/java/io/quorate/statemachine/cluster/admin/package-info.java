/**
 * Operators' workflows of several calls, such as bootstrapping a cluster, creating a shard and removing a node. They run in the
 * caller's process.
 *
 * <p>Guarantees: a workflow may be repeated after any failure, and then continues where it stopped.
 */
package io.quorate.statemachine.cluster.admin;
