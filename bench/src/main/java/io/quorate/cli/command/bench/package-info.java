/** The {@code bench} commands: their options, and the start of each benchmark. API: internal. */
package io.quorate.cli.command.bench;
