/**
 * Health monitoring and automatic failover for a cluster of nodes.
 *
 * <p>API: stable.
 */
package io.quorate.failover;
