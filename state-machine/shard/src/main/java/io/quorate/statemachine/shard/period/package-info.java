/** The periods of a node's background work, and the positions at which it continues. */
package io.quorate.statemachine.shard.period;
