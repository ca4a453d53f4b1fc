/**
 * The consumer's side of an outbox, which Java's relays and the HTTP API share. It finds ready events in all shards, leases their keys, and
 * settles them. Nothing here blocks.
 */
package io.quorate.tables.consumer;
