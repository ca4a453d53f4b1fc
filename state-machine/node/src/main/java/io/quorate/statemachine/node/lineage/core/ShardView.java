package io.quorate.statemachine.node.lineage.core;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** What the protocol reads of one Raft or Paxos replica. It asks only for what a rule needs, because some answers read the disk. */
public interface ShardView {
    FamilyMember member();

    boolean leads();

    /** Returns true if it leads, and has applied the entries of all earlier leaders. */
    boolean isReady();

    boolean hasLeader();

    /** Returns true if it needs a lease and holds none. */
    boolean lacksLease();

    /** Returns true if it is a standby that has just heard its primary. */
    boolean hearsPrimary();

    int voters();

    boolean hasFiles();

    /** Returns the names of all its slots. */
    Set<String> slots();

    List<Receiver> receivers();

    /** Draws a {@link Fact.Secret}, unless a node of the shard may still run a release that would tell it to strangers. */
    Optional<UUID> newSecret();
}
