/**
 * Decides which leaders move and which members are replaced: at most one change for each shard and node at a time. Pure: time enters
 * with the health report.
 */
package io.quorate.failover.plan;
