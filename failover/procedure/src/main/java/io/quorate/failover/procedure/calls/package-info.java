/**
 * The calls by which operations and backups reach the failover policy and the arbiters. The module {@code failover} serves them.
 */
package io.quorate.failover.procedure.calls;
