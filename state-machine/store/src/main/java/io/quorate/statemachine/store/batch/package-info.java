/**
 * Packs waiting appends into the batches that an engine orders, and answers each append exactly once.
 */
package io.quorate.statemachine.store.batch;
