package io.quorate.statemachine.raft.scan;

import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.RecordScan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the segment files of a closed Raft group, before and after any damage. */
public record ClosedRaftLog(Path current, int maxEntryBytes) implements ClosedGroup.Ordered {

    @Override
    public void copyTo(Path target) throws IOException {
        LinkedTrees.link(current, target);
    }

    @Override
    public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {

        List<String> foreign = new ArrayList<>();
        List<SegmentName> segments = segmentsIn(current, foreign);
        long reached = afterIndex;
        for (int i = 0; i < segments.size(); i++) {
            SegmentName segment = segments.get(i);
            long beforeNext = i + 1 < segments.size() ? segments.get(i + 1).start() - 1 : LogGap.UNKNOWN;
            long last = !segment.open() ? segment.end() : beforeNext < segment.start() ? LogGap.UNKNOWN : beforeNext;
            if (last <= afterIndex) {
                continue;
            }
            if (segment.start() - 1 > reached) {
                into.skipped(LogGap.missing(reached + 1, segment.start() - 1, "before " + segment.file()));
            }
            try (FileBytes bytes = new FileBytes(current.resolve(segment.file()))) {
                reached = Math.max(reached, new Segment(segment, last, bytes, maxEntryBytes).replay(afterIndex, into));
            }
            if (!segment.open() && reached < last) {
                into.skipped(LogGap.missing(reached + 1, last, "at the end of " + segment.file()));
                reached = last;
            }
        }
        for (String file : foreign) {
            into.skipped(new LogGap(LogGap.Kind.DAMAGED, reached + 1, LogGap.UNKNOWN, file, Bytes.EMPTY));
        }
    }

    /** @param foreign receives the files that are named almost like segments */
    private static List<SegmentName> segmentsIn(Path current, List<String> foreign) {
        List<SegmentName> segments = new ArrayList<>();
        String[] names = current.toFile().list();
        if (names == null && !Files.notExists(current)) {
            foreign.add(current + " cannot be listed");
        }
        Stream.ofNullable(names).flatMap(Stream::of).forEach(name -> {
            try {
                SegmentName.parse(name).ifPresent(segments::add);
            } catch (DamageFound misnamed) {
                foreign.add(name);
            }
        });
        segments.sort(SegmentName.ORDER);
        return segments;
    }

    /** @param last the last entry that belongs here */
    private record Segment(SegmentName name, long last, FileBytes bytes, int maxEntryBytes) {

        /** Returns the last index that it has met, intact or not. */
        long replay(long afterIndex, LogSalvage.Entries into) throws IOException {
            long start = Math.min(SegmentWalk.MAGIC.length, bytes.size());
            RaftFrames frames = new RaftFrames(bytes, maxEntryBytes);
            long reached = name.start() - 1;
            for (RecordScan.Stretch stretch :
                    RecordScan.of(frames, start, Zeros.endOfContent(bytes, start), name.start())) {
                long upTo = Math.min(stretch.last(), last);
                if (upTo > afterIndex && stretch.intact()) {
                    deliver(stretch, afterIndex, into);
                } else if (upTo > afterIndex && stretch.first() <= last) {
                    into.skipped(gapOf(stretch, upTo));
                }
                reached = upTo == LogGap.UNKNOWN ? stretch.first() : upTo;
            }
            return reached;
        }

        private void deliver(RecordScan.Stretch stretch, long afterIndex, LogSalvage.Entries into) throws IOException {
            long offset = stretch.offset();
            while (offset < stretch.end()) {
                if (!(FrameDecoder.decode(bytes, offset, maxEntryBytes) instanceof Frame.Entry frame)) {
                    throw new IOException(name.file() + " changed at byte " + offset + " while it was read");
                }
                if (frame.index() > afterIndex && frame.index() <= last) {
                    ByteBuffer message = bytes.at(offset, frame.length() - FrameDecoder.CHECKSUM_BYTES);
                    FrameDecoder.readLength(message);
                    byte[] payload = LogEntryProto.parseFrom(message)
                            .getStateMachineLogEntry()
                            .getLogData()
                            .toByteArray();
                    into.accept(frame.term(), frame.index(), Bytes.wrap(payload));
                }
                offset += frame.length();
            }
        }

        private LogGap gapOf(RecordScan.Stretch stretch, long upTo) throws IOException {
            ByteBuffer view =
                    bytes.at(stretch.offset(), (int) Math.min(stretch.end() - stretch.offset(), maxEntryBytes));
            byte[] remains = new byte[view.remaining()];
            view.get(remains);
            boolean cut = stretch.end() > bytes.size()
                    || stretch.end() == bytes.size() && remains.length < EntryBatch.HEADER_BYTES;
            return new LogGap(
                    cut ? LogGap.Kind.MISSING : LogGap.Kind.DAMAGED,
                    stretch.first(),
                    upTo,
                    name.file() + " at byte " + stretch.offset(),
                    Bytes.wrap(remains));
        }
    }
}
