/**
 * A shard's replica, whatever its engine. This package holds what the parts of a replica share; the parts are in the packages below it.
 * None of them uses Ratis: they reach consensus through {@link io.quorate.wal.engine}.
 */
package io.quorate.statemachine.shard;
