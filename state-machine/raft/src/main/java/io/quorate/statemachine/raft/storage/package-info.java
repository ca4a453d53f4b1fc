/**
 * The files of a Raft group: checkpoints as Ratis sees them, added fsyncs, and the checks before a log is opened.
 */
package io.quorate.statemachine.raft.storage;
