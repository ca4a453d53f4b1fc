/**
 * Everything that depends on the internals of a running Ratis: private members, and the texts of thread names, exceptions and metric
 * names. Each class lists what it requires, and {@link io.quorate.statemachine.raft.compat.RatisCompatibility} checks those lists
 * before a server starts, so no class here has a fallback.
 */
package io.quorate.statemachine.raft.compat;
