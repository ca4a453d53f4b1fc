/**
 * The protocol that decides which of the shards with one log may take writes. {@link io.quorate.statemachine.node.lineage.core.LineageStep} is
 * its only transition, and {@link io.quorate.statemachine.node.lineage.core.SideState} its table of states. Pure.
 */
package io.quorate.statemachine.node.lineage.core;
