/**
 * Clients that find the shard of each key by a route of the cluster.
 *
 * <p>Guarantees: a key that moves to another shard is written to one of the two at a time. A route is changed only so that shards lose
 * keys that take no more writes, for good; who still goes by the old route is refused there, looks at the new one, and tries again. No
 * clock has a part in this.
 */
package io.quorate.statemachine.route;
