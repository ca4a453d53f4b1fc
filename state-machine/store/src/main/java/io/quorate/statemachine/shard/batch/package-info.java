/**
 * Packs waiting appends into the batches that an engine orders, and answers each append exactly once.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.batch;
