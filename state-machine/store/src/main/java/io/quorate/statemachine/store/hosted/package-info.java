/** The interfaces through which the rest of a node uses its replicas, whatever their engine. */
package io.quorate.statemachine.store.hosted;
