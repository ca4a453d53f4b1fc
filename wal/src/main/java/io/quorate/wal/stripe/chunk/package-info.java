/**
 * Chunks of striped objects on the nodes that hold them: how a chunk lies on disk, what a node can be asked to do with it, and the files.
 *
 * <p>Guarantees: a chunk that is served is whole, or its reader finds out; a file can be read only once all of it is durable; what was
 * written for another object, place or time is never taken for what was asked for. A crash at any moment leaves nothing to repair.
 */
package io.quorate.wal.stripe.chunk;
