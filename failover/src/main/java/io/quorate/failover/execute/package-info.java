/**
 * Runs the planner on the metadata leader, carries out its actions with the operators' workflows, and keeps the policy, the ledger and
 * the history in the metadata shard.
 */
package io.quorate.failover.execute;
