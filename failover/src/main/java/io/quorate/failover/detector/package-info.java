/**
 * Decides how healthy each node and replica is, from what one observer has heard. Pure: time enters as an argument.
 */
package io.quorate.failover.detector;
