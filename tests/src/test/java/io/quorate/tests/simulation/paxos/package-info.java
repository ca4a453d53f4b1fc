/**
 * Drives the Paxos core with the simulator. The core is the real one; the shell, the storage and the application are models that
 * keep the contracts of its actions. What is chosen is judged from the disks, not from what the replicas believe.
 */
package io.quorate.tests.simulation.paxos;
