/**
 * Multi-master replication as pure steps: push, anti-entropy and causal delivery.
 *
 * <p>API: internal.
 */
package io.quorate.gossip.replication;
