/**
 * Addresses of nodes, and the gRPC channels to them. Every channel connects directly, whatever proxy the JVM is set to use.
 * API: internal.
 */
package io.quorate.statemachine.net;
