package io.quorate.statemachine.client.net;

import io.quorate.topology.Peer;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;

/**
 * An address that a connection can be made to. This is stricter than {@link Peer#checkAddress}, which also has to accept what is
 * already stored. No name is looked up here.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address in brackets
 * @param port 1 to 65535
 */
public record NodeAddress(String host, int port) {
    /** Ratis passes an address to gRPC as it is, and gRPC reads these host names as the scheme of a URI. */
    private static final Set<String> GRPC_SCHEMES = Set.of("dns", "unix");

    public NodeAddress {
        if (host.contains("_")) {
            throw new IllegalArgumentException("host name '" + host + "' has an underscore, which gRPC and Java's TLS"
                    + " do not accept: use the IP address, or give the host another name (in Docker, a network alias)");
        }
        try {
            // gRPC parses the address in the same way
            if (!host.equals(new URI(null, null, host, port, null, null, null).getHost())) {
                throw new URISyntaxException(host, "not only a host");
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "'" + host + "' is neither an IP address nor a host name: the parts of a name have only ASCII"
                            + " letters, digits and inner hyphens, and the last of several starts with a letter",
                    e);
        }
    }

    /**
     * Parses {@code host:port}.
     *
     * @throws IllegalArgumentException if no connection could be made to it; names the cause
     */
    public static NodeAddress parse(String address) {
        Peer.checkAddress(address);
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
        return new NodeAddress(bareIpv6 ? "[" + host + "]" : host, Integer.parseInt(address.substring(colon + 1)));
    }

    /**
     * Checks the address that a node tells the other nodes.
     *
     * @throws IllegalArgumentException if they could not connect to it; names the cause
     */
    public static void checkAdvertised(String address) {
        String host = parse(address).host();
        if (!address.startsWith(host)) {
            throw new IllegalArgumentException("address '" + address + "': put the IPv6 address in brackets");
        }
        if (GRPC_SCHEMES.contains(host.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException(
                    "gRPC reserves the host name '" + host + "': use the fully qualified name or the IP address");
        }
    }

    /** Starts a channel that ignores the JVM's proxy settings, as the channels of Ratis do. The name is resolved on first use. */
    public NettyChannelBuilder channel() {
        String target = "dns:///" + host.replace("%", "%25").replace("[", "%5B").replace("]", "%5D") + ":" + port;
        UnknownHostFilter.cover(target);
        UnknownHostFilter.cover(host + ":" + port); // Ratis names its channels to the same node so.
        return NettyChannelBuilder.forTarget(target).proxyDetector(address -> null);
    }
}
