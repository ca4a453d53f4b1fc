/**
 * Multi-Paxos as pure steps: events go in, actions come out. Nothing here uses a clock, thread, file, socket or logger.
 */
package io.quorate.paxos.core;
