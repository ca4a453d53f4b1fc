/** Loads that a {@link io.quorate.statemachine.app.WorkloadGenerator} defines: the ledger, or a user's own. API: internal. */
package io.quorate.cli.bench.workload;
