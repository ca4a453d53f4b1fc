/**
 * Moves the files of a checkpoint from one replica to another, for any engine. The receiver pulls them, within the {@link
 * io.quorate.wal.engine.TransferBudget} of both nodes. It keeps what an attempt has brought, and uses it again only where the next sender
 * confirms that it has the same bytes.
 */
package io.quorate.wal.transfer;
