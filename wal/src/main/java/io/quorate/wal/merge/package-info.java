/**
 * The data model of multi-master shards, in which every replica takes writes and concurrent writes are merged: commands, queries and
 * results with their encodings, conflict policies, and the export format.
 */
package io.quorate.wal.merge;
