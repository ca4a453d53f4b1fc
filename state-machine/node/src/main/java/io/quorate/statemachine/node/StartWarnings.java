package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.TlsFiles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;

/** Finds the settings with which a node would be unreachable or unsafe. */
final class StartWarnings {
    /** A primary that has lost its connection may wait for 10 s before it calls again. */
    private static final Duration MIN_SAFE_SILENCE = Duration.ofSeconds(15);

    private StartWarnings() {}

    static void collect(NodeConfig config, ShippingConfig shipping, Preflight found) {
        String advertised = hostOf(config.address());
        found.advertised(advertised);
        config.tls().ifPresent(files -> found.certificate(files, advertised));
        if (isOpenToAnybody(config)) {
            found.warn("whoever reaches " + config.listen() + (isMutual(config) ? " with a certificate of the CA" : "")
                    + " may administer the cluster and speak as one of its nodes, because it has no "
                    + (isMutual(config) ? "access policy" : "mutual TLS"));
        }
        shipping.promoteAfter()
                .filter(silence -> silence.compareTo(MIN_SAFE_SILENCE) < 0)
                .ifPresent(silence -> found.warn("standbys promote themselves after " + silence.toMillis()
                        + " ms, so one may replace a primary that is only reconnecting; allow at least "
                        + MIN_SAFE_SILENCE.toSeconds() + " s"));
        found.places("archivePlaces", shipping.archivePlaces().orElse(List.of()));
    }

    /** Refuses a port at which callers from other machines could do everything without having a role. */
    static void refuseOpenPort(NodeConfig config) {
        if (isOpenToAnybody(config) && isMutual(config)) {
            throw new IllegalArgumentException(config.listen()
                    + " is not a loopback address, and without an access policy any certificate of the CA could administer"
                    + " the cluster and act as a node: call access(...) on the node's builder, listen on 127.0.0.1,"
                    + " or call allowAnybody() if the CA signs only for trusted callers");
        }
        if (isOpenToAnybody(config)) {
            throw new IllegalArgumentException(config.listen()
                    + " is not a loopback address, and without mutual TLS any caller could read and change everything:"
                    + " call tls(...) and access(...) on the node's builder, listen on 127.0.0.1,"
                    + " or call allowAnybody() if the network admits only trusted callers");
        }
    }

    private static boolean isOpenToAnybody(NodeConfig config) {
        return !(isMutual(config) && config.access().isPresent()) && !isLoopback(hostOf(config.listen()));
    }

    private static boolean isMutual(NodeConfig config) {
        return config.tls().filter(TlsFiles::mutual).isPresent();
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':')).replaceAll("^\\[|]$", "");
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
