/** Records what a query reads, and finds the waiting queries that a batch of writes concerns. */
package io.quorate.statemachine.store.watch;
