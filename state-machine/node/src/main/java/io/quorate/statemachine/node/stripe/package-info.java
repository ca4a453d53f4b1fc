/**
 * Chunks of striped objects over the network, as a client of the nodes that hold them.
 *
 * <p>Guarantees: every call ends, with an answer or by a deadline; a node that has enough to do is asked again, and holds its callers back so.
 */
package io.quorate.statemachine.node.stripe;
