/**
 * Applications that keep their own state, in memory or in files. They store no position and sync no file. API: stable.
 */
package io.quorate.statemachine.own;
