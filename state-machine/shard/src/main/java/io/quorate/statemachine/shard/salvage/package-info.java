/**
 * Replicas that were taken out of service with writes that the cluster may lack. Only an operator deletes them.
 */
package io.quorate.statemachine.shard.salvage;
