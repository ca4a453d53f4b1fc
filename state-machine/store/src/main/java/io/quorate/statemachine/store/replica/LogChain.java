package io.quorate.statemachine.store.replica;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Optional;

/**
 * The checksums of a replica's applied log, one run for each epoch. A fork nearly always begins with an election, so the ends of the runs
 * expose it however far apart two replicas are.
 *
 * @param after nothing is known of the indices up to this one
 * @param through every batch after {@code after} and up to this index lies in one of the runs
 * @param runs oldest first
 */
public record LogChain(long after, long through, List<LogRun> runs) {
    /** Knows nothing, and so contradicts nothing. */
    public static final LogChain EMPTY = new LogChain(-1, -1, List.of());

    public LogChain {
        runs = List.copyOf(runs);
    }

    /** Returns the chain that knows only one run. */
    public static LogChain of(LogRun run) {
        return new LogChain(run.first() - 1, run.last(), List.of(run));
    }

    public Optional<LogRun> newest() {
        return runs.isEmpty() ? Optional.empty() : Optional.of(runs.get(runs.size() - 1));
    }

    /** Returns true if the run is certainly from another log. */
    public boolean contradicts(LogRun other) {
        return lacksBatchAt(other.first())
                || lacksBatchAt(other.last())
                || runs.stream().anyMatch(other::contradicts);
    }

    /** Returns true if the two chains are certainly from different logs. */
    public boolean contradicts(LogChain other) {
        return other.runs.stream().anyMatch(this::contradicts) || runs.stream().anyMatch(other::contradicts);
    }

    /** Writes the components in their order. */
    public static Encoder write(Encoder out, LogChain chain) {
        return out.number(chain.after).number(chain.through).list(chain.runs, LogRun::write);
    }

    public static LogChain read(Decoder in) {
        return new LogChain(in.number(), in.number(), in.list(LogRun::read));
    }

    private boolean lacksBatchAt(long index) {
        return after < index
                && index <= through
                && runs.stream().noneMatch(run -> run.first() <= index && index <= run.last());
    }
}
