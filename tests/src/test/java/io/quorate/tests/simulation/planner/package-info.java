/** Runs the real health detector and failover planner on a model of shards, elections and member changes. */
package io.quorate.tests.simulation.planner;
