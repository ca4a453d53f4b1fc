/**
 * The {@code quorate} command: its entry point, its root, and the demonstrations. The other commands are in subpackages, by group.
 *
 * <p>Guarantees: with {@code --json} standard output carries JSON and nothing else, errors included; exit codes are those of
 * {@link io.quorate.cli.command.support.ExitCode}; every command has a description and examples that parse.
 */
package io.quorate.cli.command;
