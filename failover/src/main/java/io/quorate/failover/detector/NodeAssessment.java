package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;

/**
 * One incarnation of a node.
 *
 * @param address where the observer polls it
 * @param answers whether it answers the observer now. Unlike the state, this has no hysteresis
 */
@Stable
public record NodeAssessment(PeerId peer, String address, Assessment health, boolean answers) {}
