/** The commands for disaster recovery: standbys, archives and restore. API: internal. */
package io.quorate.cli.command.recovery;
