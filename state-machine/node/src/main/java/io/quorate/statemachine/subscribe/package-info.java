/**
 * Subscriptions: what a shard commits, delivered elsewhere, from a replication slot on.
 *
 * <p>Guarantees: a {@link io.quorate.statemachine.subscribe.Subscriber} that stores the position with its data takes each entry once, whatever
 * crashes; any other one at least once, and in order.
 */
package io.quorate.statemachine.subscribe;
