/**
 * A compact binary encoding for the messages and records of engines. The decoder checks every length before it allocates.
 *
 * <p>API: internal.
 */
package io.quorate.wal.codec;
