/**
 * The way back from a lost majority. Start at {@link io.quorate.failover.recovery.ClusterRecovery}.
 */
package io.quorate.failover.recovery;
