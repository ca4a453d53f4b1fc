package io.quorate.paxos.core;

import io.quorate.topology.parity.StripeCodec;
import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Splits payloads into shares and restores them. The code is systematic: the data shares are the payload, padded with zeros. */
final class Coding {
    /** The codec that was used last; null before the first use. */
    private StripeCodec codec;

    /** Returns all shares of a payload, by index. */
    List<Entry.Share> split(Entry.Payload payload, int dataShares, int totalShares) {
        Bytes bytes = payload.bytes();
        Cut first = new Cut(0, dataShares, totalShares);
        int size = first.shareBytes(bytes.length());
        byte[][] chunks = dataChunks(bytes, first);
        for (int i = dataShares; i < totalShares; i++) {
            chunks[i] = new byte[size];
        }
        codec(first).encode(chunks, size);
        return IntStream.range(0, totalShares)
                .mapToObj(i -> new Entry.Share(
                        payload.origin(), new Cut(i, dataShares, totalShares), bytes.length(), Bytes.wrap(chunks[i])))
                .toList();
    }

    /** Returns one share of a payload. */
    Entry.Share share(Entry.Payload payload, Cut cut) {
        int length = payload.bytes().length();
        int size = cut.shareBytes(length);
        if (cut.index() >= cut.dataShares()) {
            byte[][] chunks = dataChunks(payload.bytes(), cut);
            boolean[] present = new boolean[chunks.length];
            Arrays.fill(present, 0, cut.dataShares(), true);
            chunks[cut.index()] = new byte[size];
            codec(cut).rebuild(chunks, size, present);
            return new Entry.Share(payload.origin(), cut, length, Bytes.wrap(chunks[cut.index()]));
        }
        Bytes part = dataPart(payload.bytes(), cut.index(), size);
        Bytes padded = part.length() == size ? part : Bytes.wrap(Arrays.copyOf(part.toArray(), size));
        return new Entry.Share(payload.origin(), cut, length, padded);
    }

    /** Returns the value of which these entries are parts, if they include a whole entry or enough different shares. */
    Optional<Entry> restore(List<Entry> parts) {
        Map<Integer, Entry.Share> shares = new TreeMap<>();
        Entry.Share model = null;
        for (Entry part : parts) {
            if (part.isWhole()) {
                return Optional.of(part);
            }
            if (part instanceof Entry.Share share && (model == null || isSameCode(model, share))) {
                model = share;
                shares.put(share.cut().index(), share);
            }
        }
        if (model == null || shares.size() < model.cut().dataShares()) {
            return Optional.empty();
        }
        return Optional.of(new Entry.Payload(model.origin(), decode(model, shares)));
    }

    private Bytes decode(Entry.Share model, Map<Integer, Entry.Share> shares) {
        Cut cut = model.cut();
        int size = model.bytes().length();
        byte[][] chunks = new byte[cut.totalShares()][];
        boolean[] present = new boolean[chunks.length];
        for (int i = 0; i < chunks.length; i++) {
            present[i] = shares.containsKey(i);
            if (present[i]) {
                chunks[i] = shares.get(i).bytes().toArray();
            } else if (i < cut.dataShares()) {
                chunks[i] = new byte[size];
            }
        }
        codec(cut).rebuild(chunks, size, present);
        byte[] payload = new byte[model.length()];
        for (int i = 0, at = 0; at < payload.length; i++, at += size) {
            System.arraycopy(chunks[i], 0, payload, at, Math.min(size, payload.length - at));
        }
        return Bytes.wrap(payload);
    }

    private static boolean isSameCode(Entry.Share one, Entry.Share other) {
        return one.length() == other.length()
                && one.cut().dataShares() == other.cut().dataShares()
                && one.cut().totalShares() == other.cut().totalShares();
    }

    /** Returns a stripe with its data chunks, and null in place of the parity chunks. */
    private static byte[][] dataChunks(Bytes payload, Cut cut) {
        int size = cut.shareBytes(payload.length());
        byte[][] chunks = new byte[cut.totalShares()][];
        for (int i = 0; i < cut.dataShares(); i++) {
            chunks[i] = new byte[size];
            dataPart(payload, i, size).copyTo(chunks[i], 0);
        }
        return chunks;
    }

    private static Bytes dataPart(Bytes payload, int index, int size) {
        int from = (int) Math.min((long) index * size, payload.length());
        return payload.slice(from, Math.min(size, payload.length() - from));
    }

    private StripeCodec codec(Cut cut) {
        int parity = cut.totalShares() - cut.dataShares();
        if (codec == null || codec.data() != cut.dataShares() || codec.parity() != parity) {
            codec = StripeCodec.of(cut.dataShares(), parity);
        }
        return codec;
    }
}
