/**
 * SWIM with Lifeguard as pure steps: events go in, actions come out.
 *
 * <p>API: internal.
 */
package io.quorate.gossip.swim;
