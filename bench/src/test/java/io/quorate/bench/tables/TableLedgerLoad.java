package io.quorate.bench.tables;

import io.quorate.bench.workload.TableLedgerGenerator;

/** The generator in the jar of {@link TableLedger}. */
public final class TableLedgerLoad extends TableLedgerGenerator {}
