/**
 * The calls by which operations and backups reach the failover policy and the arbiters. The module {@code failover} serves them.
 *
 * <p>API: internal.
 */
package io.quorate.failover.calls;
