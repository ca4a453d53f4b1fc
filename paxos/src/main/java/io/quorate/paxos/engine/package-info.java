/**
 * Runs the pure Paxos core on a node: threads, timers, the network, the acceptor log and checkpoints. The number of threads does not
 * depend on the number of shards, an idle shard sends nothing, and the application never runs on a thread that consensus needs.
 */
package io.quorate.paxos.engine;
