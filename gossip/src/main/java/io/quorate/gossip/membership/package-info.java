/**
 * The shell around SWIM: its wire format, its thread and its listeners. A node runs it over its own port; {@link
 * io.quorate.gossip.membership.UdpMembership} runs it alone.
 */
package io.quorate.gossip.membership;
