/**
 * SWIM with Lifeguard as pure steps: events go in, messages and changes come out. {@link io.quorate.gossip.swim.SwimCore} is the entry.
 */
package io.quorate.gossip.swim;
