/**
 * Takes Quorate's engines and other systems through the same phases, one cluster at a time.
 *
 * <p>API: internal
 */
package io.quorate.cli.bench.compare;
