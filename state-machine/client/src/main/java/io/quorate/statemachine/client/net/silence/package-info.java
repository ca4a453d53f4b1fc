/**
 * Replaces connections that carry nothing any more, as after a firewall has forgotten them. TCP would take a quarter of an hour to notice.
 *
 * <p>The end that opened a connection probes it when it is quiet. It closes the connection only if a new one to the same port is
 * answered meanwhile, so a paused node keeps its connections. The other end reports that bytes arrive, so a slow link keeps them too.
 */
package io.quorate.statemachine.client.net.silence;
