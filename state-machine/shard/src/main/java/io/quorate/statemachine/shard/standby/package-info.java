/**
 * A replica as the primary or the standby of a shard in another cluster.
 */
package io.quorate.statemachine.shard.standby;
