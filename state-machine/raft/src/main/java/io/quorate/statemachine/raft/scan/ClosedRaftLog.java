package io.quorate.statemachine.raft.scan;

import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the segment files of a closed Raft group. */
public record ClosedRaftLog(Path group, int maxEntryBytes) implements ClosedGroup.Ordered {
    @Override
    public void copyTo(Path target) throws IOException {
        LinkedTrees.link(group.resolve("current"), target);
    }

    @Override
    public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
        Path current = group.resolve("current");
        List<SegmentName> segments;
        try (Stream<Path> files = Files.list(current)) {
            segments = files.flatMap(
                            file -> SegmentName.parse(file.getFileName().toString()).stream())
                    .filter(segment -> segment.open() || segment.end() > afterIndex)
                    .sorted(SegmentName.ORDER)
                    .toList();
        }
        for (SegmentName segment : segments) {
            try (FileBytes bytes = new FileBytes(current.resolve(segment.file()))) {
                replay(segment, bytes, into);
            }
        }
    }

    private void replay(SegmentName segment, FileBytes bytes, LogSalvage.Entries into) throws IOException {
        long offset = Math.min(SegmentWalk.MAGIC.length, bytes.size());
        while (FrameDecoder.decode(bytes, offset, maxEntryBytes) instanceof Frame.Entry frame) {
            ByteBuffer message = bytes.at(offset, frame.length() - FrameDecoder.CHECKSUM_BYTES);
            FrameDecoder.readLength(message);
            byte[] payload = LogEntryProto.parseFrom(message)
                    .getStateMachineLogEntry()
                    .getLogData()
                    .toByteArray();
            into.accept(frame.term(), frame.index(), Bytes.wrap(payload));
            offset += frame.length();
        }
        if (Zeros.until(bytes, offset, bytes.size()) < bytes.size()) {
            throw new IOException(segment.file() + " is damaged at byte " + offset);
        }
    }
}
