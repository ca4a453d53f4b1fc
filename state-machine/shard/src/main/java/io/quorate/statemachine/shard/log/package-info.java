/**
 * Reads the committed log by LSN, and keeps it in segment files for replication slots.
 */
package io.quorate.statemachine.shard.log;
