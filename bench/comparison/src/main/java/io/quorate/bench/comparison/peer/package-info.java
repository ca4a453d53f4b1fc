/**
 * Starts SOFAJRaft and etcd for a comparison, and talks to them without any library of theirs.
 */
package io.quorate.bench.comparison.peer;
