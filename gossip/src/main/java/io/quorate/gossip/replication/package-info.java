/**
 * Multi-master replication as pure steps: push, anti-entropy and causal delivery.
 */
package io.quorate.gossip.replication;
