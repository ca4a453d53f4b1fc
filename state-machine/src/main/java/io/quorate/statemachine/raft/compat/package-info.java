/**
 * Everything that depends on the internals of Ratis.
 *
 * <p>API: internal.
 */
package io.quorate.statemachine.raft.compat;
