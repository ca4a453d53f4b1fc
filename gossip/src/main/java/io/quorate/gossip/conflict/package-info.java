/**
 * Pure rules that merge concurrent writes to one key.
 *
 * <p>API: internal.
 */
package io.quorate.gossip.conflict;
