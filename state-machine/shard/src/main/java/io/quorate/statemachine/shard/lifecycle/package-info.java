/**
 * The shard host: it starts the engines, and creates, reopens and removes replicas so that a crash at any step is resumed.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.shard.lifecycle;
