package io.quorate.statemachine.node.lineage.core;

/**
 * The time of a step.
 *
 * @param wallMillis orders only the events that did not know of each other
 * @param nanos of a monotonic clock, which paces the calls
 */
public record Moment(long wallMillis, long nanos) {}
