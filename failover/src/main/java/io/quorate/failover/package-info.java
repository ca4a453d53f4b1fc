/**
 * Health monitoring and automatic failover for a cluster of nodes.
 */
package io.quorate.failover;
