/** The topology of a cluster as a file that people write and read. The file format is stable. */
package io.quorate.cli.topology;
