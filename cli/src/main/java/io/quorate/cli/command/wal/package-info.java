/** The {@code wal} commands, which inspect and repair the log of a stopped node. */
package io.quorate.cli.command.wal;
