/**
 * Replication slots: named positions of readers in a shard's log, which hold back what is removed of it. Pure.
 *
 * <p>Guarantees: slots are a function of the committed log, so that they are the same on every replica and survive whatever the shard
 * survives; what a valid slot still needs is not removed; one that holds back more than it may is invalidated, and says so.
 */
package io.quorate.wal.slot;
