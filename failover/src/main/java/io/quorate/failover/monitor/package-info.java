/**
 * The threads, calls and files around the detector: polls other nodes, answers their polls, probes the disk and tells listeners.
 */
package io.quorate.failover.monitor;
