/**
 * The membership protocol on the simulator: random runs, named scenarios, planted bugs and the measured curves.
 */
package io.quorate.tests.simulation.swim;
