/**
 * What Ratis knows about one group, and the questions to other members that rest on Raft's log matching.
 */
package io.quorate.statemachine.raft.group;
