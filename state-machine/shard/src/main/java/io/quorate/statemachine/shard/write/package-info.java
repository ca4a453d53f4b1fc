/**
 * The write path on a leader: admission, cluster time, write concerns and the log's own entries.
 */
package io.quorate.statemachine.shard.write;
