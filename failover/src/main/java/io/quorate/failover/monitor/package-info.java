/**
 * The threads, calls and files around the detector: polls other nodes, answers their polls, probes the disk and tells listeners.
 *
 * <p>API: internal.
 */
package io.quorate.failover.monitor;
