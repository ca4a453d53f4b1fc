/**
 * Reads and deletes the replicas that the nodes of a running cluster have set aside.
 *
 * <p>API: internal.
 */
package io.quorate.failover.salvage;
