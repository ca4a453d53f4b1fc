/**
 * The counts by which shards find out that one of them has gone back in time, and the pure checks of those counts.
 */
package io.quorate.tables.messages;
