/**
 * What the replicas of a group that has lost its majority still hold, and how an engine merges that into one log. Pure.
 */
package io.quorate.wal.recovery;
