/**
 * A shard's log and copies of its state, kept outside of the cluster: in a directory, or wherever else an {@link
 * io.quorate.wal.archive.ArchiveStore} puts them.
 *
 * <p>Guarantees: what the manifest names is there, whole, and was durable before it was named; two writers at a time, such as an old and a new
 * leader, never both have their way; what was damaged, cut or exchanged is named and never used.
 */
package io.quorate.wal.archive;
