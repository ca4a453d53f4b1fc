/**
 * Applications that keep their own state, in memory or in files. They store no position and sync no file.
 */
package io.quorate.statemachine.own;
