package io.quorate.wal.engine;

import java.nio.file.Path;

/**
 * A durable copy of a replica's state. It holds nothing of the engine's, such as the members.
 *
 * @param epoch the epoch of the last entry that it covers
 * @param index the index of that entry
 * @param directory a tree of regular files
 */
public record StateCheckpoint(long epoch, long index, Path directory) {}
