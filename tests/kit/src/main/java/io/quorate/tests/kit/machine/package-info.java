/**
 * Gives the JVM that {@link io.quorate.tests.kit.ApplicationCheck} starts a machine whose clock, defaults and orders the check can set. Nothing
 * here changes the JVM that runs the user's tests.
 */
package io.quorate.tests.kit.machine;
