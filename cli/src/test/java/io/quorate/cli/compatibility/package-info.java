/**
 * Guards that keep the scripts, clients and nodes of the last release working, and the stored data of every release. They compare this
 * build with what a release recorded in {@code src/test/compatibility}, which has one directory for each.
 */
package io.quorate.cli.compatibility;
