package io.quorate.wal.stripe.store;

import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.parity.StripeCodec;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkFrame;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The chunks of one stripe in memory. Each array begins with room for the header of a frame, so that a chunk is never copied to be sent; the
 * codec runs over that room, too, which does no harm, since it works on each column of bytes alone and headers are written last.
 *
 * <p>Not thread-safe.
 */
final class Stripe {
    private final Redundancy redundancy;
    private final Optional<StripeCodec> codec;
    private final int bytes;
    private final int chunkLength;
    /** By content, see {@link Redundancy#content}; null where it is not known. */
    private final byte[][] chunks;

    /** Makes stripes of one form. Thread-safe. */
    static final class Maker {
        private final StripeForm form;
        private final Optional<StripeCodec> codec;
        /** Full ones, for their memory: arrays as large as a chunk set the garbage collector to go through the whole heap. */
        private final Queue<Stripe> spent = new ConcurrentLinkedQueue<>();

        Maker(StripeForm form) {
            this.form = form;
            Redundancy redundancy = form.redundancy();
            this.codec = redundancy.parity() == 0
                    ? Optional.empty()
                    : Optional.of(StripeCodec.of(redundancy.data(), redundancy.parity()));
        }

        /** The next one of an object, complete; empty at its end. */
        Optional<Stripe> take(InputStream object) throws IOException {
            Stripe full = Objects.requireNonNullElseGet(spent.poll(), () -> of(form.stripeBytes()));
            int data = form.redundancy().data();
            int bytes = 0;
            for (int i = 0; i < data && bytes == i * form.chunkBytes(); i++) { // a file may go on behind its end
                bytes += object.readNBytes(full.roomOf(i), ChunkFrame.HEADER_BYTES, form.chunkBytes());
                if (bytes == 0) {
                    giveBack(full);
                    return Optional.empty();
                }
            }
            Stripe stripe = full;
            if (bytes < full.bytes) { // the last one: its chunks may be shorter
                stripe = of(bytes);
                stripe.fill(full.chunks, form.chunkBytes());
                giveBack(full);
            }
            stripe.encode();
            return Optional.of(stripe);
        }

        /** Says of one that {@link #take} gave that it is needed no more. */
        void giveBack(Stripe stripe) {
            if (stripe.bytes == form.stripeBytes()) {
                spent.add(stripe);
            }
        }

        /** One with no chunks yet, and that many bytes of an object. */
        Stripe of(int bytes) {
            return new Stripe(form, codec, bytes);
        }
    }

    private Stripe(StripeForm form, Optional<StripeCodec> codec, int bytes) {
        this.redundancy = form.redundancy();
        this.codec = codec;
        this.bytes = bytes;
        this.chunkLength = form.chunkLength(bytes);
        this.chunks = new byte[redundancy.data() + redundancy.parity()][];
    }

    private byte[] room() {
        return new byte[ChunkFrame.HEADER_BYTES + chunkLength];
    }

    private byte[] roomOf(int content) {
        if (chunks[content] == null) {
            chunks[content] = room();
        }
        return chunks[content];
    }

    /** Makes the parity of the data, in place of any that is there. */
    private void encode() {
        for (int i = redundancy.data(); i < chunks.length; i++) {
            roomOf(i);
        }
        codec.ifPresent(parity -> parity.encode(chunks, ChunkFrame.HEADER_BYTES + chunkLength));
    }

    private void fill(byte[][] data, int fullLength) {
        for (int i = 0; i < redundancy.data(); i++) {
            chunks[i] = room();
        }
        for (int at = 0; at < bytes; ) {
            int piece = Math.min(bytes - at, Math.min(chunkLength - at % chunkLength, fullLength - at % fullLength));
            System.arraycopy(
                    data[at / fullLength],
                    ChunkFrame.HEADER_BYTES + at % fullLength,
                    chunks[at / chunkLength],
                    ChunkFrame.HEADER_BYTES + at % chunkLength,
                    piece);
            at += piece;
        }
    }

    /** Takes what a chunk holds. */
    void put(int content, Bytes chunk) {
        chunks[content] = room();
        chunk.copyTo(chunks[content], ChunkFrame.HEADER_BYTES);
    }

    /** Makes all chunks that are missing; enough must be there. */
    void complete() {
        complete(chunks.length);
    }

    private void complete(int wanted) {
        boolean[] present = new boolean[chunks.length];
        boolean whole = true;
        for (int i = 0; i < chunks.length; i++) {
            present[i] = chunks[i] != null;
            if (!present[i] && i < wanted) {
                chunks[i] = room();
                whole = false;
            }
        }
        if (!whole) {
            codec.orElseThrow().rebuild(chunks, ChunkFrame.HEADER_BYTES + chunkLength, present);
        }
    }

    /** Of the object in it. */
    int bytes() {
        return bytes;
    }

    int chunkLength() {
        return chunkLength;
    }

    /** Whether a chunk that is there holds what this one does. */
    boolean holds(int content, Bytes chunk) {
        return Bytes.wrap(chunks[content], ChunkFrame.HEADER_BYTES, chunkLength).equals(chunk);
    }

    /**
     * A chunk to be written. Its array may be shared: take each chunk for one file only.
     *
     * @param chunk number in the stripe
     */
    ChunkFrame frame(ChunkFile file, long stripe, int chunk) {
        byte[] content = chunks[redundancy.content(chunk)];
        byte[] own = redundancy.copies() > 1 ? content.clone() : content;
        return ChunkFrame.seal(own, chunkLength, file, new ChunkFrame.Part(stripe, chunk, bytes));
    }

    /** The object's bytes in it; enough chunks must be there. */
    byte[] data() {
        complete(redundancy.data());
        byte[] data = new byte[bytes];
        for (int at = 0; at < bytes; at += chunkLength) {
            System.arraycopy(
                    chunks[at / chunkLength], ChunkFrame.HEADER_BYTES, data, at, Math.min(chunkLength, bytes - at));
        }
        return data;
    }
}
