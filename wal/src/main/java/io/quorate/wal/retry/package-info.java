/**
 * The pauses between attempts. Pure.
 */
package io.quorate.wal.retry;
