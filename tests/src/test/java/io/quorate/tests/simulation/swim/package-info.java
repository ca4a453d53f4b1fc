/**
 * The membership protocol on the simulator: random runs, named scenarios, planted bugs and the measured curves.
 *
 * <p>API: internal.
 */
package io.quorate.tests.simulation.swim;
