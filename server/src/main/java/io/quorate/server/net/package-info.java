/** The addresses that a server listens on, and why one cannot be used. API: internal. */
package io.quorate.server.net;
