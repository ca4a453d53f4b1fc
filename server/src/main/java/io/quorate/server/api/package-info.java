/**
 * The routes below {@code /api/v1}, as {@code openapi.json} describes them. They use the same workflows and clients as the commands,
 * over gRPC and with the node's certificate, so any node can answer. The routes are stable.
 */
package io.quorate.server.api;
