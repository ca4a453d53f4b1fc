/** Moves the files of a checkpoint from one replica to another, for any engine. API: internal. */
package io.quorate.wal.transfer;
