/**
 * Pure rules that merge concurrent writes to one key.
 */
package io.quorate.gossip.conflict;
