/**
 * Applies committed batches to the state, writes checkpoints, and halts a replica that cannot apply an entry.
 */
package io.quorate.statemachine.store.apply;
