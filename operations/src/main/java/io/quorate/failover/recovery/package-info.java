/**
 * The way back from a lost majority. Start at {@link io.quorate.failover.recovery.ClusterRecovery}.
 *
 * <p>API: stable.
 */
package io.quorate.failover.recovery;
