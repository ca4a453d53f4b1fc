/** The periods of a node's background work. API: internal. */
package io.quorate.statemachine.shard.period;
