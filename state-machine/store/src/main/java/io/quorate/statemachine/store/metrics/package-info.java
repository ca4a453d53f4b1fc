/**
 * Metrics with labels on Dropwizard's registry, and what Ratis measures brought into the same form.
 *
 * <p>Dropwizard knows names only; {@link io.quorate.statemachine.store.metrics.MetricName} carries labels inside a name and gets them out
 * again. {@code RatisMetricsBridge} is found by Ratis through its own service loader file, so
 * that nothing has to be set up before the first server is built. The names of Ratis' metrics may change.
 */
package io.quorate.statemachine.store.metrics;
