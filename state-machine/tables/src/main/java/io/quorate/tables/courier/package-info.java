/**
 * Carries a shard's pending messages to their receivers. It runs on the leader, and changes the state only through commands.
 */
package io.quorate.tables.courier;
