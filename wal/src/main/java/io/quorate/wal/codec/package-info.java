/**
 * Reads and writes the fields of binary formats, with fixed or variable width. The decoder checks every length before it allocates.
 */
package io.quorate.wal.codec;
