/**
 * A node's background checks: of its certificates, its standing in the cluster, the nodes that hold chunks, and silent primaries.
 */
package io.quorate.statemachine.node.watch;
