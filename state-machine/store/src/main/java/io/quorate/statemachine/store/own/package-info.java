/** Runs applications that keep their own state. That state is only ever read at the position of the replica's store. */
package io.quorate.statemachine.store.own;
