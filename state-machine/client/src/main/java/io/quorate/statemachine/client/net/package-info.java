/**
 * Addresses of nodes, and the gRPC channels to them. Every channel connects directly, whatever proxy the JVM is set to use.
 */
package io.quorate.statemachine.client.net;
