/**
 * Runs the core workloads of the Yahoo! Cloud Serving Benchmark (YCSB). Its library chooses the operations, keys and values, and verifies
 * each read. This package supplies the servers, the binding, the threads and the timing.
 */
package io.quorate.bench.comparison.ycsb;
