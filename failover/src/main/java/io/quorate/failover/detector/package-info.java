/**
 * Decides how healthy each node and replica is, from what one observer has heard. Pure: time enters as an argument.
 *
 * <p>API: internal. The types of a report and the settings are marked stable.
 */
package io.quorate.failover.detector;
