package io.quorate.cli.bench.tables;

import io.quorate.cli.bench.workload.TableLedgerGenerator;

/** The generator in the jar of {@link TableLedger}. */
public final class TableLedgerLoad extends TableLedgerGenerator {}
