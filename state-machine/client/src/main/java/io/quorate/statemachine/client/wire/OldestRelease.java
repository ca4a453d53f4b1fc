package io.quorate.statemachine.client.wire;

import io.quorate.wal.log.VersionRange;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;

/**
 * Refuses a node, client or command that shows itself to be older than release 0.9, so that no other code needs a fallback for one. A node
 * and a reader of a log show that by the feature levels of their build, and either side of a client stream by its protocol. These are
 * constants of a build, so neither a peer's start nor the level of its stored shards can get it refused. Pure.
 */
public final class OldestRelease {
    /** The newest feature level of release 0.9. */
    private static final int FEATURE_LEVEL = VersionSupport.SERVICES;

    private OldestRelease() {}

    /** Returns why the node at an address is refused, if it is. */
    public static Optional<String> refusalOfNode(String address, VersionRange featureLevels) {
        return featureLevels.newest() < FEATURE_LEVEL ? refusal("the node at " + address) : Optional.empty();
    }

    /** Returns why a command or program that reads a log is refused, if it is. */
    public static Optional<String> refusalOfReader(int newestFeatureLevel) {
        return newestFeatureLevel < FEATURE_LEVEL ? refusal("this reader of the log") : Optional.empty();
    }

    /** Returns why the named side of a client stream is refused, if it is. */
    public static Optional<String> refusalOfProtocol(String side, int protocol) {
        return protocol < ClientRequest.Hello.OLDEST ? refusal(side) : Optional.empty();
    }

    private static Optional<String> refusal(String party) {
        return Optional.of(party + " runs a release before Quorate 0.9; upgrade all nodes, clients and commands to 0.9"
                + " first, or stop them all and upgrade them together");
    }
}
