package io.quorate.wal.stripe.store;

import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/**
 * The bytes of an object, in order; the next stripes are on their way while one is read. Where chunks were moved meanwhile, or the object was
 * written anew in another form, it goes on with these.
 */
final class ObjectInput extends InputStream {
    private final ObjectLog log;
    private final ChunkNodes nodes;
    private final CRC32C crc = new CRC32C();
    private StripeSource source;
    private StripesAhead ahead;
    /** Bytes of the object that were taken from stripes. */
    private long taken;

    private byte[] current = new byte[0];
    private int at;

    ObjectInput(ObjectLog log, ChunkNodes nodes, StripedObject object) {
        this.log = log;
        this.nodes = nodes;
        follow(object);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (at == current.length && !fill()) {
            return -1;
        }
        int piece = Math.min(length, current.length - at);
        System.arraycopy(current, at, into, offset, piece);
        at += piece;
        return piece;
    }

    private boolean fill() throws IOException {
        StripedObject object = source.object();
        if (taken == object.length()) {
            if ((int) crc.getValue() != object.crc32c()) {
                throw new UnreadableException("object " + object.name()
                        + ": its chunks are intact, and yet it does not match its checksum. Do not use what was read");
            }
            return false;
        }
        byte[] bytes = nextStripe();
        int behind = (int) (taken % source.object().form().stripeBytes()); // in a form with other stripes
        current = bytes;
        at = behind;
        crc.update(bytes, behind, bytes.length - behind);
        taken += bytes.length - behind;
        return true;
    }

    private byte[] nextStripe() throws IOException {
        while (true) {
            try {
                return ahead.take().data();
            } catch (UnreadableException e) {
                follow(source.moved(log, taken / source.object().form().stripeBytes(), e));
            }
        }
    }

    private void follow(StripedObject object) {
        source = new StripeSource(log.group(), nodes, object);
        ahead = new StripesAhead(source, taken / object.form().stripeBytes(), StripesAhead.MOST);
    }
}
