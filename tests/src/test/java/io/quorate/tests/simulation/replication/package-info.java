/**
 * Runs the replication core and the conflict rules of gossip shards on the simulator, under faults and changes of the replica set.
 */
package io.quorate.tests.simulation.replication;
