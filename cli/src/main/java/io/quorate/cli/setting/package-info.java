/**
 * Values as people type them, read in the same way from files, command options and environment variables.
 *
 * <p>Guarantees: a spelling with one possible meaning is accepted. Any other is refused with an {@link
 * java.lang.IllegalArgumentException} that names the value and says what to write instead.
 */
package io.quorate.cli.setting;
