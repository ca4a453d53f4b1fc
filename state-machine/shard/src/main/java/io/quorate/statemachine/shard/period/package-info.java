/** The periods of a node's background work, and the positions at which it continues. API: internal. */
package io.quorate.statemachine.shard.period;
