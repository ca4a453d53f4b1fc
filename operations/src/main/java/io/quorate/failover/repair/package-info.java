/** Finds damaged and missing replicas and has them refilled, on request or automatically. API: internal. */
package io.quorate.failover.repair;
