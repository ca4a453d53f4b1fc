package io.quorate.wal.log;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A span of a sampled trace, as in the header {@code traceparent} of W3C Trace Context. From feature level 14, records, messages and timers
 * store it in 25 bytes: the trace's id, the span's id, and the hops. Any 25 bytes decode, so that no entry can halt a replica.
 *
 * @param hops how many messages and timers lie between this work and the call that has caused it
 */
public record TraceParent(long traceHigh, long traceLow, long span, int hops) {
    public static final int BYTES = 3 * Long.BYTES + 1;

    /** A timer that schedules itself must not extend one trace forever. This decides what is stored, so it must not change. */
    private static final int MAX_HOPS = 16;

    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern HEADER =
            Pattern.compile("(?!ff)([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-[^,]*)?");

    /** Returns empty if the header is malformed, or says that its trace is not sampled. */
    public static Optional<TraceParent> parse(String header) {
        Matcher parts = HEADER.matcher(header);
        if (!parts.matches()
                || parts.group(1).equals("00") && parts.group(5) != null
                || HexFormat.fromHexDigits(parts.group(4)) % 2 == 0) {
            return Optional.empty();
        }
        return Optional.of(of(parts.group(2), parts.group(3), 0))
                .filter(parent -> (parent.traceHigh | parent.traceLow) != 0 && parent.span != 0);
    }

    /** Takes the ids as 32 and 16 hexadecimal digits. */
    public static TraceParent of(String traceId, String spanId, int hops) {
        return new TraceParent(
                HexFormat.fromHexDigitsToLong(traceId, 0, 16),
                HexFormat.fromHexDigitsToLong(traceId, 16, 32),
                HexFormat.fromHexDigitsToLong(spanId),
                hops);
    }

    public static TraceParent decode(Bytes bytes, int offset) {
        return new TraceParent(
                bytes.longAt(offset),
                bytes.longAt(offset + 8),
                bytes.longAt(offset + 16),
                bytes.at(offset + 24) & 0xff);
    }

    public Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(BYTES)
                .putLong(traceHigh)
                .putLong(traceLow)
                .putLong(span)
                .put((byte) hops)
                .array());
    }

    /** Returns the parent of a message or a timer that this work causes. It is empty where the trace ends. */
    public Optional<TraceParent> nextHop() {
        return hops < MAX_HOPS ? Optional.of(new TraceParent(traceHigh, traceLow, span, hops + 1)) : Optional.empty();
    }

    public String traceId() {
        return HEX.toHexDigits(traceHigh) + HEX.toHexDigits(traceLow);
    }

    public String spanId() {
        return HEX.toHexDigits(span);
    }

    /** Returns the value of the header. */
    public String header() {
        return "00-" + traceId() + "-" + spanId() + "-01";
    }
}
