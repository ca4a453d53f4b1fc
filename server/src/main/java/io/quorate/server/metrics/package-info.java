/**
 * Renders a node's metrics in the text formats of Prometheus.
 *
 * <p>Guarantees: nothing here changes a shard, and values are read when the page is requested. The names and labels of metrics are stable.
 */
package io.quorate.server.metrics;
