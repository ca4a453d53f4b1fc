/** Checks the versions of the libraries on the class path. API: internal. */
package io.quorate.statemachine.net.library;
