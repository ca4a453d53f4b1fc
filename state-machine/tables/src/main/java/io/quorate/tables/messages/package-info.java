/**
 * What a shard stores about messages: its queue, the marks of those it has handled, and the counts by which shards find out that one of
 * them has gone back in time.
 */
package io.quorate.tables.messages;
