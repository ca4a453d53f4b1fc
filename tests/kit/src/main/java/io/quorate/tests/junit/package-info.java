/**
 * A cluster for JUnit 5 tests. Only this package needs JUnit, which the user's project supplies.
 */
package io.quorate.tests.junit;
