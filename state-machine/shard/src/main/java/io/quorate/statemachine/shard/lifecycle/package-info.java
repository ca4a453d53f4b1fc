/**
 * The shard host: it starts the engines, and creates, reopens and removes replicas so that a crash at any step is resumed.
 */
package io.quorate.statemachine.shard.lifecycle;
