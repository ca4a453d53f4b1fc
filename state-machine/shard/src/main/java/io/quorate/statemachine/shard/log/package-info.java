/**
 * Reads the committed log by LSN, and keeps it in segment files for replication slots.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.log;
