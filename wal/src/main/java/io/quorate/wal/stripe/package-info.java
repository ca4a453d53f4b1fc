/**
 * The catalogue of a shard's striped objects: immutable objects that are cut into stripes over nodes, with parity or copies. Pure.
 *
 * <p>Guarantees: the catalogue is a function of the committed log, the same on every replica. An object becomes visible in one step, when
 * enough of its chunks are durable to lose one more node. Each place of chunks has an epoch of its own, so that nothing that an old
 * writer, rebuild or disk left behind is ever taken for a part of it.
 */
package io.quorate.wal.stripe;
