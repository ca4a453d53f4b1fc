/**
 * The stored side of outboxes: their events, leases, bounds and captured tables. All of it runs within {@code apply} or a query, and is
 * deterministic. Each limit and rule of a command is part of every apply function, and must not change without a feature level.
 */
package io.quorate.tables.outbox;
