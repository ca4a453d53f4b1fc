package io.quorate.server.http;

import io.quorate.wal.resource.HeapShares;
import java.util.Set;

/**
 * What one HTTP port needs to know beside its address and its routes.
 *
 * @param furtherHosts the names of proxies, in lower case
 * @param origins the other origins whose pages may call the port, as {@link ListedOrigins#check} returns them
 * @param development whether a caller may act as any user, as under {@code quorate dev}
 */
public record HttpSettings(Set<String> furtherHosts, Set<String> origins, HeapShares heap, boolean development) {
    public HttpSettings {
        furtherHosts = Set.copyOf(furtherHosts);
        origins = Set.copyOf(origins);
    }

    /** Returns the settings of a port without proxies, whose node has the JVM to itself. */
    public static HttpSettings defaults() {
        return new HttpSettings(Set.of(), Set.of(), HeapShares.ofJvm(), false);
    }
}
