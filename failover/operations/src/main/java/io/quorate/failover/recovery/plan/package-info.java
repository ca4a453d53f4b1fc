/**
 * Decides what becomes of each shard when nodes are lost, and which survivor continues it. Pure.
 */
package io.quorate.failover.recovery.plan;
