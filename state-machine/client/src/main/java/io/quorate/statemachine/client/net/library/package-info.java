/** Checks the versions of the libraries on the class path. */
package io.quorate.statemachine.client.net.library;
