/**
 * Turns a former primary whose log has diverged into a standby. The shard is removed only after what it alone has is durable in a file,
 * while a successor or a set-aside copy has the rest, and in one transaction with the plan from which any later caller recreates it.
 */
package io.quorate.failover.operations.rejoin;
