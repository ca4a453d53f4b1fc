/**
 * A cluster for JUnit Jupiter tests. Only this package needs JUnit, which the user's project supplies.
 */
package io.quorate.tests.junit;
