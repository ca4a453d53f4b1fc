/**
 * Text at the boundary of the process. Arguments and output are UTF-8 in any locale, and control characters in users' text never
 * reach a terminal.
 */
package io.quorate.cli.text;
