package io.quorate.wal.stripe.store;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** An object as a file that is only read, with the stripes that were read last in memory. For one thread at a time. */
final class StripedFile implements BlockFile {
    private static final int REMEMBERED = 2;

    private final ObjectLog log;
    private final ChunkNodes nodes;
    private StripeSource source;
    /** By number; the least recently used one first. */
    private final Map<Long, byte[]> stripes = new LinkedHashMap<>(REMEMBERED, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, byte[]> eldest) {
            return size() > REMEMBERED;
        }
    };

    StripedFile(ObjectLog log, ChunkNodes nodes, StripedObject object) {
        this.log = log;
        this.nodes = nodes;
        this.source = new StripeSource(log.group(), nodes, object);
    }

    @Override
    public long size() {
        return source.object().length();
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
        int read = 0;
        while (into.hasRemaining() && offset + read < size()) {
            int stripeBytes = source.object().form().stripeBytes();
            long at = offset + read;
            byte[] stripe;
            try {
                stripe = stripe(at / stripeBytes);
            } catch (UnreadableException e) {
                source = new StripeSource(log.group(), nodes, source.moved(log, at / stripeBytes, e));
                stripes.clear();
                continue;
            }
            int from = (int) (at % stripeBytes);
            int piece = Math.min(into.remaining(), stripe.length - from);
            into.put(stripe, from, piece);
            read += piece;
        }
        return read;
    }

    private byte[] stripe(long number) throws UnreadableException {
        byte[] known = stripes.get(number);
        if (known == null) {
            known = new StripeRead(source, number).get().data();
            stripes.put(number, known);
        }
        return known;
    }

    @Override
    public void write(byte[] bytes, int from, int length, long offset) {
        throw readOnly();
    }

    @Override
    public void truncate(long size) {
        throw readOnly();
    }

    @Override
    public void sync() {
        throw readOnly();
    }

    private UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("object " + source.object().name() + " is immutable");
    }

    @Override
    public void close() {
        stripes.clear();
    }
}
