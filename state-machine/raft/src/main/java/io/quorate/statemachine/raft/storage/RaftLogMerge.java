package io.quorate.statemachine.raft.storage;

import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.SurvivingLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Merges the Raft logs of survivors. By log matching (Raft, 5.3), a log continues the result if it has the result's last entry. Among
 * such logs, one that knows the next entry to be committed comes first, and then the most up-to-date one.
 */
public final class RaftLogMerge implements LogSalvage {
    /** Reads an entry of this node's log. */
    @FunctionalInterface
    public interface Source {
        Optional<ChosenEntry> read(long index) throws IOException;
    }

    private final LogExtent extent;
    private final Source source;

    public RaftLogMerge(LogExtent extent, Source source) {
        this.extent = extent;
        this.source = source;
    }

    /** Returns the extent of a log that follows a checkpoint, if there is one. */
    public static LogExtent extentOf(RaftLog log, Optional<StateCheckpoint> checkpoint) {
        long covered = checkpoint.map(StateCheckpoint::index).orElse(-1L);
        TermIndex last = log.getLastEntryTermIndex();
        if (last == null || last.getIndex() < covered) {
            return new LogExtent(
                    covered + 1, covered, checkpoint.map(StateCheckpoint::epoch).orElse(0L), covered);
        }
        return new LogExtent(
                log.getStartIndex(),
                last.getIndex(),
                last.getTerm(),
                Math.max(covered, Math.min(last.getIndex(), log.getLastCommittedIndex())));
    }

    @Override
    public LogExtent extent() {
        return extent;
    }

    /** A record is the term in eight bytes, and the payload. */
    @Override
    public Bytes read(long index) throws IOException {
        ChosenEntry entry =
                source.read(index).orElseThrow(() -> new IOException("entry " + index + " has just left the Raft log"));
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES + entry.payload().length())
                .putLong(entry.epoch())
                .put(entry.payload().buffer())
                .array());
    }

    @Override
    public void merge(long epoch, long index, List<SurvivingLog> others, Entries into) throws IOException {
        List<SurvivingLog> logs = new ArrayList<>(List.of(this));
        logs.addAll(others);
        Optional<Step> step = next(logs, new Step(epoch, index, Bytes.EMPTY, this));
        while (step.isPresent()) {
            into.accept(step.get().term(), step.get().index(), step.get().payload());
            step = next(logs, step.get());
        }
    }

    private record Step(long term, long index, Bytes payload, SurvivingLog from) {}

    private static Optional<Step> next(List<SurvivingLog> logs, Step last) throws IOException {
        long index = last.index() + 1;
        List<SurvivingLog> preferred = Stream.concat(
                        logs.stream().filter(log -> log.extent().committed() >= index),
                        logs.stream()
                                .sorted(Comparator.comparing(SurvivingLog::extent, LogExtent.BY_RECENCY.reversed())))
                .filter(log -> log.extent().has(index))
                .toList();
        for (SurvivingLog log : preferred) {
            if (continues(log, last)) {
                Bytes record = log.read(index);
                return Optional.of(
                        new Step(record.longAt(0), index, record.slice(Long.BYTES, record.length() - Long.BYTES), log));
            }
        }
        return Optional.empty();
    }

    private static boolean continues(SurvivingLog log, Step last) throws IOException {
        if (log == last.from()) {
            return true;
        }
        if (log.extent().has(last.index())) {
            return log.read(last.index()).longAt(0) == last.term();
        }
        // The log has purged a committed entry there. Ours is the same if it is committed too, or if its leader wrote
        // the next one.
        return last.from().extent().committed() >= last.index()
                || log.read(last.index() + 1).longAt(0) == last.term();
    }
}
