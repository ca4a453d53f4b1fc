/**
 * Explains single calls. {@link io.quorate.statemachine.client.trace.CallTimes} takes the time of each stage, and both the spans of a trace and the
 * node's record of slow, refused and failed calls are made from it. Nothing here affects an outcome or sees a value.
 */
package io.quorate.statemachine.client.trace;
