/**
 * Starts, follows and aborts the long operations that a cluster runs by itself.
 */
package io.quorate.failover.operations;
