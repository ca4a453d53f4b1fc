/**
 * Reads and writes the fields of binary formats, with fixed or variable width. The decoder checks every length before it allocates.
 *
 * <p>API: internal.
 */
package io.quorate.wal.codec;
