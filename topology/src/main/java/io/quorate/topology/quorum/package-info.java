/**
 * Quorum rules as pure functions over sets of peer ids: majorities and write concerns.
 *
 * <p>Guarantees: any two write quorums intersect, also while a configuration changes (a joint quorum is one of the old and one of the
 * new voters, Raft thesis section 4.3). A rule for which that does not hold cannot be made. Acknowledgements are sets of ids,
 * never counters, so that an acknowledgement that arrives twice counts once.
 */
package io.quorate.topology.quorum;
