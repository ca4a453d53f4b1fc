/**
 * Redundancy of striped data, in the terms of RAID, and where the chunks of a stripe lie.
 *
 * <p>Guarantees: a layout is a pure function of redundancy and stripe number, the same on every node. No seat holds two chunks of a
 * stripe, so any {@link io.quorate.topology.layout.Redundancy#failuresSurvived()} seats may be lost. Each seat's share of parity is within
 * one chunk of the others'. What is in the chunks is the codec's affair, and which node has a seat the store's.
 */
package io.quorate.topology.layout;
