/**
 * Files that people write: YAML, of which JSON is a part, with every problem told at once and by its line.
 */
package io.quorate.cli.yaml;
