/**
 * Forms a cluster from a list of initial peers and shards that every node is given.
 *
 * <p>Guarantees: no cluster is formed unless every initial peer has durably agreed to it, and a node that has heard of a cluster agrees
 * to no other. An interrupted bootstrap continues after a restart, and a complete one is never repeated.
 */
package io.quorate.statemachine.cluster.bootstrap;
