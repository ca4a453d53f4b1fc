/**
 * What is wrong with a replica, and what it measures.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.health;
