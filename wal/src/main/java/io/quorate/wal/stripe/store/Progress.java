package io.quorate.wal.stripe.store;

/**
 * How far long work is.
 *
 * @param object that is worked on
 * @param doneBytes of chunks
 * @param totalBytes of chunks, all in all, as far as that is known now; without what an earlier run has done
 */
public record Progress(String object, long doneBytes, long totalBytes) {}
