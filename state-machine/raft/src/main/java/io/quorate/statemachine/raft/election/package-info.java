/**
 * Raft elections that do not wait for a timeout, transfers of leadership, and replicas that must not lead.
 */
package io.quorate.statemachine.raft.election;
