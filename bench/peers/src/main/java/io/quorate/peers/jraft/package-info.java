/**
 * The SOFAJRaft server that {@code quorate bench compare} measures. It uses no class of Quorate.
 *
 * <p>API: internal
 */
package io.quorate.peers.jraft;
