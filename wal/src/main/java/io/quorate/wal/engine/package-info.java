/**
 * The seam between a shard and the engine that orders its log. An engine implements {@link io.quorate.wal.engine.EngineProvider},
 * {@link io.quorate.wal.engine.ConsensusEngine} and {@link io.quorate.wal.engine.ConsensusGroup}; the node implements the other
 * interfaces. The engine orders opaque payloads. Batching, sessions, apply, checkpoints, slots and shipping are the node's.
 *
 * <p>An <em>index</em> is a position in the engine's log. Indices are dense and not negative, and -1 stands for none. An
 * <em>epoch</em> is a number from 1 that identifies one period of one leader.
 */
package io.quorate.wal.engine;
