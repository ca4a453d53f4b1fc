/**
 * The admin operations of the recovery from a lost majority: their messages, and the repair of the metadata.
 */
package io.quorate.statemachine.cluster.recovery;
