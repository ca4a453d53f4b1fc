/**
 * Loads users' applications from jars, for the node daemon.
 *
 * <p>Guarantees: an unusable jar is refused before the node opens its data, with a message that names the file.
 */
package io.quorate.cli.plugin;
