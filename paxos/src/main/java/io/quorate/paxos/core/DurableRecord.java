package io.quorate.paxos.core;

/** What an acceptor keeps on disk. A state replaces the state before it, and a vote replaces the earlier vote for its slot. */
public sealed interface DurableRecord permits AcceptorState, Vote {}
