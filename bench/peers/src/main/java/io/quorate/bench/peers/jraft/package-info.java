/**
 * The SOFAJRaft server that {@code quorate bench compare} measures. It shares only the rules of the ledger with Quorate.
 */
package io.quorate.bench.peers.jraft;
