/**
 * Runs the rules of {@code arbiter.core} on a node, for the primaries, standbys and arbiters that it serves.
 *
 * <p>API: internal.
 */
package io.quorate.failover.arbiter;
