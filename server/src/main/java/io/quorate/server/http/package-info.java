/**
 * A node's HTTP server, on Jetty. Every request passes the same steps: route, authorization, limits, audit log, handler. No Jetty
 * type leaves this package. The routes are stable.
 */
package io.quorate.server.http;
