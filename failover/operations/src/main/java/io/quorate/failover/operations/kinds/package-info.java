/**
 * The kinds of operation that the runner knows. Each is listed in {@code META-INF/services}.
 */
package io.quorate.failover.operations.kinds;
