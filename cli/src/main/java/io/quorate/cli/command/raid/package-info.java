/** The {@code raid} commands, for erasure-coded objects. API: internal. */
package io.quorate.cli.command.raid;
