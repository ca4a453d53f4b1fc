/**
 * Starts, follows and aborts the long operations that a cluster runs by itself.
 *
 * <p>API: stable.
 */
package io.quorate.failover.operations;
