package io.quorate.gossip.replication;

/** Why a replica takes no writes at the moment. */
public enum WriteRefusal {
    JOINING("the replica is new and has not yet caught up with another one"),
    HANDING_OVER("the replica is handing its writes over before it takes a snapshot"),
    OVERLOADED("too many writes wait to be synced and applied"),
    REMOVED("the replica was removed from the shard");

    private final String explanation;

    WriteRefusal(String explanation) {
        this.explanation = explanation;
    }

    /** Returns the reason as a clause for an error message. */
    public String explanation() {
        return explanation;
    }
}
