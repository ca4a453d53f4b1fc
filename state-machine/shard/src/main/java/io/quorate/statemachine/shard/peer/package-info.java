/**
 * The calls that nodes make to each other outside consensus, and the checks whether another node is up and is who it claims to be.
 */
package io.quorate.statemachine.shard.peer;
