package io.quorate.statemachine.raft.scan;

import io.quorate.wal.recovery.RecordScan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The frames of a segment. The second length of a frame is that of the entry's body, which follows the term and the index. */
record RaftFrames(ByteSource bytes, int maxEntryBytes) implements RecordScan.Format {

    private static final int TERM_TAG = 1 << 3;
    private static final int INDEX_TAG = 2 << 3;
    private static final int FIRST_BODY_TAG = 3 << 3 | 2;
    private static final int LAST_BODY_TAG = 5 << 3 | 2;
    private static final int HEAD_BYTES = 40;

    @Override
    public int leastBytes() {
        return 1 + 2 + FrameDecoder.CHECKSUM_BYTES;
    }

    @Override
    public long lengthAt(long offset) throws IOException {
        ByteBuffer head = bytes.at(offset, HEAD_BYTES);
        long outer = FrameDecoder.readLength(head);
        int lengthBytes = head.position();
        return outer > 0 && outer <= maxEntryBytes && outer == innerLength(head)
                ? lengthBytes + outer + FrameDecoder.CHECKSUM_BYTES
                : 0;
    }

    @Override
    public List<Long> possibleLengthsAt(long offset) throws IOException {
        ByteBuffer head = bytes.at(offset, HEAD_BYTES);
        List<Long> lengths = new ArrayList<>();
        long outer = FrameDecoder.readLength(head);
        lengths.add(head.position() + outer + FrameDecoder.CHECKSUM_BYTES);
        for (int lengthBytes = 1; lengthBytes <= Math.min(FrameDecoder.MAX_LENGTH_BYTES, head.limit()); lengthBytes++) {
            long inner = innerLength(head.position(lengthBytes));
            if (inner > 0 && FrameDecoder.lengthBytes(inner) == lengthBytes) {
                lengths.add(lengthBytes + inner + FrameDecoder.CHECKSUM_BYTES);
            }
        }
        return lengths;
    }

    /** Returns the length of the entry that begins at the buffer's position, or -1. A term or an index of zero is not stored. */
    private static long innerLength(ByteBuffer in) {
        int start = in.position();
        skipField(in, TERM_TAG);
        skipField(in, INDEX_TAG);
        int tag = in.hasRemaining() ? in.get() : 0;
        if (tag < FIRST_BODY_TAG || tag > LAST_BODY_TAG || (tag & 7) != 2) {
            return -1;
        }
        long body = FrameDecoder.readLength(in);
        return body < 0 ? -1 : in.position() - start + body;
    }

    private static void skipField(ByteBuffer in, int tag) {
        if (in.hasRemaining() && in.get(in.position()) == tag) {
            in.get();
            boolean more = true;
            while (more && in.hasRemaining()) {
                more = in.get() < 0;
            }
        }
    }

    @Override
    public OptionalLong numberAt(long offset) throws IOException {
        return lengthAt(offset) > 0 && FrameDecoder.decode(bytes, offset, maxEntryBytes) instanceof Frame.Entry entry
                ? OptionalLong.of(entry.index())
                : OptionalLong.empty();
    }
}
