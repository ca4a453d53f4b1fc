/**
 * Read barriers and queries.
 */
package io.quorate.statemachine.shard.read;
