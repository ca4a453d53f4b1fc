/** The {@code raid} commands, for erasure-coded objects. */
package io.quorate.cli.command.raid;
