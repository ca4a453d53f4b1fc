/**
 * Read barriers and queries.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.read;
