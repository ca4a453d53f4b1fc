/**
 * Takes Quorate's engines and other systems through the same phases, one cluster at a time.
 */
package io.quorate.bench.comparison.trial;
