package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What one replica tells another about its log.
 *
 * @param extra further runs that the sender has applied: before its restart, or at the receiver's position
 * @param logEnd the last index in the sender's log
 * @param held the last committed index on the sender's disk; -1 if it cannot lead
 * @param receiverHeld the highest {@code held} that the sender has heard from the receiver
 * @param leadsEpoch the epoch in which the sender leads; -1 if it does not
 */
record LogReport(
        UUID group, LogChain chain, List<LogRun> extra, long logEnd, long held, long receiverHeld, long leadsEpoch) {
    LogReport {
        extra = List.copyOf(extra);
    }

    /** Returns the report of a replica that is not open yet. */
    static LogReport beforeOpening(UUID group, Optional<LogRun> applied) {
        long last = applied.map(LogRun::last).orElse(-1L);
        return new LogReport(group, LogChain.EMPTY, applied.stream().toList(), last, last, -1, -1);
    }

    boolean contradicts(LogReport other) {
        return chain.contradicts(other.chain)
                || extra.stream()
                        .anyMatch(run -> other.chain.contradicts(run)
                                || other.extra.stream().anyMatch(run::contradicts))
                || other.extra.stream().anyMatch(chain::contradicts);
    }

    static void write(Encoder out, LogReport report) {
        LogChain.write(out.uuid(report.group), report.chain).list(report.extra, LogRun::write);
        out.number(report.logEnd)
                .number(report.held)
                .number(report.receiverHeld)
                .number(report.leadsEpoch);
    }

    static LogReport read(Decoder in) {
        return new LogReport(
                in.uuid(),
                LogChain.read(in),
                in.list(LogRun::read),
                in.number(),
                in.number(),
                in.number(),
                in.number());
    }
}
