package io.quorate.topology.layout;

import io.quorate.topology.parity.StripeCodec;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a stripe is kept: {@code data} chunks, each on {@code copies} nodes, and {@code parity} chunks, each chunk on a node of
 * its own. Written as {@code raid0:4}, {@code raid1:3} (three copies), {@code raid10:3x2} (three data chunks in two copies
 * each), {@code raid5:4+1}, {@code raid6:4+2}, {@code rs:10+4} (Reed-Solomon with 10 data and 4 parity chunks).
 *
 * <p>Chunks of a stripe are numbered from 0: data chunks first, copies beside one another, then parity.
 *
 * @param level what storage people call it
 * @param data data chunks, k; 1 for RAID1, otherwise from 2
 * @param copies nodes that hold each data chunk; from 2 for RAID1 and RAID10, otherwise 1
 * @param parity parity chunks, m; 1 for RAID5, 2 for RAID6, from 1 for Reed-Solomon, otherwise 0
 */
public record Redundancy(Level level, int data, int copies, int parity) {
    /** Most chunks in a stripe, so that there is a code for each. */
    public static final int MAX_WIDTH = StripeCodec.MAX_CHUNKS;

    private static final Pattern FORM = Pattern.compile("([a-z0-9]+):([1-9][0-9]{0,2})(?:([x+])([1-9][0-9]{0,2}))?");

    /** The kinds of redundancy, with their text forms. */
    public enum Level {
        /** Stripes alone. */
        RAID0("raid0:K"),
        /** Copies. */
        RAID1("raid1:COPIES"),
        /** Stripes of copies. */
        RAID10("raid10:KxCOPIES"),
        /** One parity chunk. */
        RAID5("raid5:K+1"),
        /** Two parity chunks. */
        RAID6("raid6:K+2"),
        /** Reed-Solomon with any number of parity chunks. */
        RS("rs:K+M");

        private final String form;

        Level(String form) {
            this.form = form;
        }
    }

    public Redundancy {
        boolean mirrored = copies >= 2 && parity == 0;
        boolean valid = switch (level) {
            case RAID0 -> data >= 2 && copies == 1 && parity == 0;
            case RAID1 -> data == 1 && mirrored;
            case RAID10 -> data >= 2 && mirrored;
            case RAID5 -> data >= 2 && copies == 1 && parity == 1;
            case RAID6 -> data >= 2 && copies == 1 && parity == 2;
            case RS -> data >= 2 && copies == 1 && parity >= 1;
        };
        if (!valid) {
            throw new IllegalArgumentException(
                    level + " is written " + level.form + ", K and COPIES from 2, M from 1; not with " + data
                            + " data chunks, " + copies + " copies, " + parity + " parity chunks");
        }
        if ((long) data * copies + parity > MAX_WIDTH) {
            throw new IllegalArgumentException(
                    "a stripe has at most " + MAX_WIDTH + " chunks, not " + ((long) data * copies + parity));
        }
    }

    /**
     * Parses the form that {@link #toString()} writes.
     *
     * @throws IllegalArgumentException with the forms that there are
     */
    public static Redundancy parse(String text) {
        Matcher form = FORM.matcher(text);
        if (form.matches()) {
            int first = Integer.parseInt(form.group(2));
            int second = form.group(3) == null ? 0 : Integer.parseInt(form.group(4));
            switch (form.group(1) + (form.group(3) == null ? "" : form.group(3))) {
                case "raid0":
                    return new Redundancy(Level.RAID0, first, 1, 0);
                case "raid1":
                    return new Redundancy(Level.RAID1, 1, first, 0);
                case "raid10x":
                    return new Redundancy(Level.RAID10, first, second, 0);
                case "raid5+":
                    return new Redundancy(Level.RAID5, first, 1, second);
                case "raid6+":
                    return new Redundancy(Level.RAID6, first, 1, second);
                case "rs+":
                    return new Redundancy(Level.RS, first, 1, second);
                default:
                    break;
            }
        }
        throw new IllegalArgumentException("redundancy '" + text
                + "' is none of raid0:4, raid1:3, raid10:3x2, raid5:4+1, raid6:4+2, rs:10+4 with other numbers");
    }

    /** Chunks of a stripe, which is also the least number of nodes. */
    public int width() {
        return data * copies + parity;
    }

    /** Nodes that may be lost, whichever they are, with all data still there. RAID0 survives nothing. */
    public int failuresSurvived() {
        return copies - 1 + parity;
    }

    /** Bytes stored for each byte of data. */
    public double storageFactor() {
        return (double) width() / data;
    }

    /**
     * Chunks of a stripe that must be durable before an object may be acknowledged: whichever these are, one more node may be
     * lost. That is k+1 with parity, two copies with RAID1. RAID0 needs all chunks, and still survives nothing.
     */
    public int chunksToAcknowledge() {
        return Math.min(width(), width() - failuresSurvived() + 1);
    }

    /**
     * What a chunk holds: data chunk 0 to k-1, or parity chunk k to k+m-1. Chunks that hold the same are copies.
     *
     * @param chunk from 0, below {@link #width()}
     */
    public int content(int chunk) {
        if (chunk < 0 || chunk >= width()) {
            throw new IllegalArgumentException("no chunk " + chunk + " in a stripe of " + this);
        }
        return chunk < data * copies ? chunk / copies : chunk - data * copies + data;
    }

    /** Whether these chunks of a stripe are enough to give back its data: any k that differ. */
    public boolean isRecoverable(Set<Integer> chunks) {
        return chunks.stream().map(this::content).distinct().count() >= data;
    }

    @Override
    public String toString() {
        String name = level.name().toLowerCase(Locale.ROOT) + ":";
        return switch (level) {
            case RAID0 -> name + data;
            case RAID1 -> name + copies;
            case RAID10 -> name + data + "x" + copies;
            case RAID5, RAID6, RS -> name + data + "+" + parity;
        };
    }
}
