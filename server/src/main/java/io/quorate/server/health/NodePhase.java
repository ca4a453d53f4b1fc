package io.quorate.server.health;

/** Where a node is in its life. */
public enum NodePhase {
    STARTING("starting"),
    NOT_IN_A_CLUSTER("not-in-a-cluster"),
    SERVING("serving"),
    DRAINING("draining"),
    /** The cluster has removed the node, or the node cannot begin to serve. */
    OUT_OF_SERVICE("out-of-service");

    private final String text;

    NodePhase(String text) {
        this.text = text;
    }

    /** As in JSON. */
    @Override
    public String toString() {
        return text;
    }
}
