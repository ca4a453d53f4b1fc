/**
 * Reads and deletes the replicas that nodes have set aside, in a running cluster or in one data directory.
 */
package io.quorate.failover.operations.salvage;
