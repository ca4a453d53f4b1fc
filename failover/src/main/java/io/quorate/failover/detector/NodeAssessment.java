package io.quorate.failover.detector;

import io.quorate.topology.PeerId;

/**
 * One incarnation of a node. API: stable.
 *
 * @param address where the observer polls it
 * @param answers whether it answers the observer now. Unlike the state, this has no hysteresis
 */
public record NodeAssessment(PeerId peer, String address, Assessment health, boolean answers) {}
