/** Loads that a {@link io.quorate.statemachine.app.WorkloadGenerator} defines: the ledger, or a user's own. */
package io.quorate.bench.workload;
