package io.quorate.bench.comparison.trial;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.workload.KeyDistribution;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One system's servers with a ledger. Each call is one turn, and the servers take no load between the calls. */
interface LedgerSystem extends AutoCloseable {
    /** The figures of one comparison. PostgreSQL has only a result of its own kind, and the others have none of that. */
    record Outcome(
            List<LedgerResult.Trial> trials,
            Map<CallerLoad, CallerLoad.Rounds> callers,
            Optional<PostgresLedger.Result> postgresql) {}

    /** Fills the ledger and warms up for the full load, unless an earlier comparison has left it so. */
    void prepare() throws IOException, InterruptedException;

    /** Measures one round of the full load. */
    void measureRound(KeyDistribution distribution) throws IOException, InterruptedException;

    /** Warms up for a further load, if the system needs that. */
    void warmUp(CallerLoad load) throws IOException, InterruptedException;

    /** Measures one round of a further load, if the system can take it. */
    void measureRound(CallerLoad load) throws IOException, InterruptedException;

    /** Returns the rounds since {@link #prepare}, or throws if the ledger has lost an account or its sum has changed. */
    Outcome finish() throws IOException, InterruptedException;

    /** Returns the transfers that have failed since the last call, including the unmeasured ones. */
    List<ErrorCount> takeErrors();

    @Override
    void close();
}
