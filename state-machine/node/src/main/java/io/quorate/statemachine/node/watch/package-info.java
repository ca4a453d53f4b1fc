/**
 * A node's background checks: of its certificates, its standing in the cluster, the nodes that hold chunks, and silent primaries.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.node.watch;
