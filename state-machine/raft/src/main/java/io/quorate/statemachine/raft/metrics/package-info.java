/** Publishes the metrics of Ratis in Quorate's registries. */
package io.quorate.statemachine.raft.metrics;
