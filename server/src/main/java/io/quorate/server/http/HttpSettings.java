package io.quorate.server.http;

import io.quorate.wal.resource.HeapShares;
import java.util.Set;

/**
 * What one HTTP port needs to know beside its address and its routes.
 *
 * @param furtherHosts the names of proxies, in lower case
 * @param development whether a caller may act as any user, as under {@code quorate dev}
 */
public record HttpSettings(Set<String> furtherHosts, HeapShares heap, boolean development) {
    public HttpSettings {
        furtherHosts = Set.copyOf(furtherHosts);
    }

    /** Returns the settings of a port without proxies, whose node has the JVM to itself. */
    public static HttpSettings defaults() {
        return new HttpSettings(Set.of(), HeapShares.ofJvm(), false);
    }
}
