/**
 * A deterministic simulator for pure protocol cores: one thread, virtual time, and processes, a network and disks that fail. A seed
 * determines the whole run, as long as the model takes time and randomness only from the {@link io.quorate.tests.simulation.Simulator}.
 */
package io.quorate.tests.simulation;
