/** Finds damaged and missing replicas and has them refilled, on request or automatically. */
package io.quorate.failover.operations.repair;
