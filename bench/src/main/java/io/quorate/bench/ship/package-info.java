/**
 * Measures how fast a standby receives and applies a log, and how far it is behind while the primary is written to.
 */
package io.quorate.bench.ship;
