/**
 * A node with everything that {@code quorate node} adds to it: HTTP, metrics, failover and a graceful stop. Start with {@link
 * io.quorate.server.QuorateServer#builder}.
 *
 * <p>Guarantees: without TLS, HTTP is served on the loopback interface only; a start that fails leaves nothing open.
 */
package io.quorate.server;
