/**
 * Judges whether a node and its replicas are healthy and ready.
 *
 * <p>Guarantees: nothing here changes a shard, and a shard whose status cannot be read is reported as a problem. The JSON fields are stable.
 */
package io.quorate.server.health;
