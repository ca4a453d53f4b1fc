/**
 * Hands a shard's writes over to its standby or to its two halves. A successor is promoted only after the shard has stopped taking
 * writes, and only with the whole log. Each step reads the present state first, so a workflow can be repeated after any failure.
 */
package io.quorate.failover.operations.handover;
