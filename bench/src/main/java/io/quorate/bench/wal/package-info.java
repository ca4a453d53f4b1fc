/**
 * Measures the log in segment files: appends against a bare loop of the same writes and fsyncs, reads from the page cache, and opening.
 */
package io.quorate.bench.wal;
