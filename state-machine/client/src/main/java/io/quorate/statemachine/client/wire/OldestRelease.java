package io.quorate.statemachine.client.wire;

import io.quorate.wal.log.VersionRange;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;

/**
 * Refuses a node or client that shows itself to be older than release 0.8, so that no other code needs a fallback for one. A node shows
 * that by its feature levels, and either side of a client stream by its protocol. Pure.
 */
public final class OldestRelease {
    /** The newest feature level of release 0.8. */
    private static final int FEATURE_LEVEL = VersionSupport.OUTCOMES;

    private OldestRelease() {}

    /** Returns why the node at an address is refused, if it is. */
    public static Optional<String> refusalOfNode(String address, VersionRange featureLevels) {
        return featureLevels.newest() < FEATURE_LEVEL ? refusal("the node at " + address) : Optional.empty();
    }

    /** Returns why the named side of a client stream is refused, if it is. */
    public static Optional<String> refusalOfProtocol(String side, int protocol) {
        return protocol < ClientRequest.Hello.OLDEST ? refusal(side) : Optional.empty();
    }

    private static Optional<String> refusal(String party) {
        return Optional.of(party + " runs a release before Quorate 0.8; upgrade all nodes and clients to 0.8 first,"
                + " or stop them all and upgrade them together");
    }
}
