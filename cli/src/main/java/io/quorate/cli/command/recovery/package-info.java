/** The commands for disaster recovery: standbys, archives and restore. */
package io.quorate.cli.command.recovery;
