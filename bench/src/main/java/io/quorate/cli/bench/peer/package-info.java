/**
 * Starts SOFAJRaft and etcd for a comparison, and talks to them without any library of theirs.
 *
 * <p>API: internal
 */
package io.quorate.cli.bench.peer;
