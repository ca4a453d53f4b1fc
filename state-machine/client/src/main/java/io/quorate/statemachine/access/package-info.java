/**
 * Authorization, the same for gRPC and HTTP. An {@link io.quorate.statemachine.access.AccessPolicy} gives roles to certificates and
 * tokens; a node's {@link io.quorate.statemachine.access.AccessControl} applies it and writes the audit log.
 */
package io.quorate.statemachine.access;
