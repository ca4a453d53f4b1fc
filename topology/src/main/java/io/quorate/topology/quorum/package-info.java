/**
 * Quorum rules as pure functions over sets of peer ids: majorities, write concerns with the reads that match them, and coded
 * entries.
 *
 * <p>Guarantees: any two write quorums intersect, and every read quorum meets every write quorum in as many voters as it
 * takes to give an entry back, also while a configuration changes (a joint quorum is one of the old and one of the new
 * voters, Raft thesis section 4.3). A rule for which that does not hold cannot be made. Acknowledgements are sets of ids,
 * never counters, so that an acknowledgement that arrives twice counts once.
 */
package io.quorate.topology.quorum;
