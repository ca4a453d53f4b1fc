/**
 * A node's handlers of admin operations. Where a caller has to decode an answer or cope with an older node, that code is next to the
 * handler.
 *
 * <p>Guarantees: an operation that is meant for another cluster is refused, and each change is written to the audit log.
 */
package io.quorate.statemachine.node.ops;
