/**
 * The pauses between attempts. Pure.
 *
 * <p>API: internal.
 */
package io.quorate.wal.retry;
