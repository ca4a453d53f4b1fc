/**
 * Runs the rules of {@code arbiter.core} on a node, for the primaries, standbys and arbiters that it serves.
 */
package io.quorate.failover.arbiter;
