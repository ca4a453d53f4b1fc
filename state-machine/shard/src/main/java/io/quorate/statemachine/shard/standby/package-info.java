/**
 * A replica as the primary or the standby of a shard in another cluster.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.standby;
