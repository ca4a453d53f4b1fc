/** The commands that write and read the data of a shard: logs, keys, slots and mirrors. */
package io.quorate.cli.command.data;
