/**
 * Calls of admin operations: finds nodes and leaders, and retries what fails for a transient reason.
 *
 * <p>Guarantees: a caller talks to one cluster only, and retries end at its deadline.
 */
package io.quorate.statemachine.cluster.rpc;
