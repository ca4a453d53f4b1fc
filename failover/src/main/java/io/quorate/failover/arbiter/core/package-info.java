/**
 * The rules by which a standby takes over from its primary; pure. The arbiter and the standby each hold one {@link Vote}. Either vote gives
 * the primary a lease, and the standby is promoted only when both are claimed and all leases have ended. docs/internals/log-shipping.md has
 * the argument.
 */
package io.quorate.failover.arbiter.core;
