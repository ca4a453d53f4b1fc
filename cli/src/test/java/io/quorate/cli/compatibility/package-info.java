/**
 * Guards that keep the scripts, clients and stored data of released builds working. They compare this build with what a release
 * recorded in {@code src/test/compatibility}, which has one directory for each.
 */
package io.quorate.cli.compatibility;
