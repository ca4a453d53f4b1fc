/**
 * The protocol that decides which of the shards with one log may take writes. {@link io.quorate.statemachine.lineage.core.LineageStep} is
 * its only transition, and {@link io.quorate.statemachine.lineage.core.SideState} its table of states. Pure.
 */
package io.quorate.statemachine.lineage.core;
