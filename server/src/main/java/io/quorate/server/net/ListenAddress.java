package io.quorate.server.net;

import io.quorate.topology.Peer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;

/**
 * Where a server listens.
 *
 * @param host name or address, without brackets
 * @param port 1 to 65535
 */
public record ListenAddress(String host, int port) {
    public ListenAddress {
        Objects.requireNonNull(host, "host");
        if (host.isBlank() || port < 1 || port > 65535) {
            throw new IllegalArgumentException("address '" + host + "', port " + port);
        }
    }

    /** Parses {@code host:port}; an IPv6 address stands in brackets. */
    public static ListenAddress parse(String text) {
        Peer.checkAddress(text);
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("address '" + text + "': put the IPv6 address in brackets");
        }
        return new ListenAddress(host, Integer.parseInt(text.substring(colon + 1)));
    }

    /**
     * The address to bind.
     *
     * @throws IllegalArgumentException if the host has no address
     */
    public InetSocketAddress resolve() {
        InetAddress address =
                lookUp().orElseThrow(() -> new IllegalArgumentException("host '" + host + "' has no address"));
        return new InetSocketAddress(address, port);
    }

    /** Returns whether only this machine can reach it. It throws as {@link #resolve} does. */
    public boolean isLoopback() {
        return resolve().getAddress().isLoopbackAddress();
    }

    /** Returns the host's address, if it has one now. */
    public Optional<InetAddress> lookUp() {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the origin under which a browser finds an HTTP port that listens here. A loopback port of a node that others reach over the
     * network has none, because a link to it would lead to the viewer's own machine.
     *
     * @param node the address at which other nodes reach the same node
     */
    public Optional<String> origin(boolean tls, ListenAddress node) {
        Optional<InetAddress> bound = lookUp();
        if (bound.filter(InetAddress::isLoopbackAddress).isPresent()
                && node.lookUp().filter(InetAddress::isLoopbackAddress).isEmpty()) {
            return Optional.empty();
        }
        String name = bound.filter(InetAddress::isAnyLocalAddress).isPresent() ? node.host : host;
        return Optional.of((tls ? "https://" : "http://") + new ListenAddress(name, port));
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
