/** The addresses that a server listens on, and why one cannot be used. */
package io.quorate.server.net;
