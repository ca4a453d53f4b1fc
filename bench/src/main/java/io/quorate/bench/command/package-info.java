/** The {@code bench} commands: their options, and the start of each benchmark. */
package io.quorate.bench.command;
