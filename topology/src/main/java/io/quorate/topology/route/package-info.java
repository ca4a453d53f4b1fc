/**
 * From a key to the shard that holds it: hash rings and ranges of keys, as values.
 *
 * <p>Guarantees: a route is a pure function of what it is written as, the same in every process, version and language. What changes
 * from one route to another is found exactly, not by samples ({@link io.quorate.topology.route.Route#moves}).
 */
package io.quorate.topology.route;
