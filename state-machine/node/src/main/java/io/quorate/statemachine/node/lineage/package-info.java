/**
 * Remembers which shards share a log, and which of them was promoted last, for longer than any of them exists.
 *
 * <p>Guarantees: a primary stops taking writes once its node has heard of a successor, and both clusters call each other until it has.
 * Merging only adds knowledge, so any node may pass it on, and no quorum is needed.
 */
package io.quorate.statemachine.node.lineage;
