/**
 * Applies committed batches to the state, writes checkpoints, and halts a replica that cannot apply an entry.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.apply;
