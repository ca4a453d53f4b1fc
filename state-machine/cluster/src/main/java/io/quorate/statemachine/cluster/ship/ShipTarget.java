package io.quorate.statemachine.cluster.ship;

import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Compression;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Where and how a slot's entries are sent. As text, in {@link io.quorate.wal.slot.Slot#target}: {@code ADDRESS[,ADDRESS...]
 * [as=SHARD] [compress=lz4|zstd] [batch=ENTRIES,BYTES,MILLISECONDS]}.
 *
 * @param addresses {@code host:port} of nodes of the standby's cluster, whose leader is found by any that serves the standby; or {@code
 *     http://host:port}, {@code https://host:port} where they serve their pages, of all of them
 * @param shard name of the standby, where it is not that of the primary
 * @param compression of what is sent, where that makes it smaller
 * @param batching when entries leave
 */
public record ShipTarget(List<String> addresses, Optional<ShardId> shard, Compression compression, Batching batching) {
    /** The slots through which a split fills its halves. */
    public static final List<String> SPLIT_SLOTS = List.of("split-first", "split-second");

    private static final String BATCH = "batch=";
    private static final String AS = "as=";
    private static final String COMPRESS = "compress=";

    public ShipTarget {
        addresses = List.copyOf(addresses);
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(compression, "compression");
        Objects.requireNonNull(batching, "batching");
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("a standby needs the address of at least one of its nodes");
        }
        addresses.forEach(ShipTarget::check);
    }

    /** With {@link Batching#DEFAULT}. */
    public ShipTarget(List<String> addresses, Optional<ShardId> shard, Compression compression) {
        this(addresses, shard, compression, Batching.DEFAULT);
    }

    static boolean isHttp(String address) {
        return address.startsWith("http://") || address.startsWith("https://");
    }

    private static void check(String address) {
        Peer.checkAddress(isHttp(address) ? address.substring(address.indexOf("//") + 2) : address);
    }

    /** @throws IllegalArgumentException if it is none; says why */
    public static ShipTarget parse(String text) {
        String[] words = text.strip().split(" +");
        Optional<ShardId> shard = Optional.empty();
        Compression compression = Compression.NONE;
        Batching batching = Batching.DEFAULT;
        for (int i = 1; i < words.length; i++) {
            if (words[i].startsWith(AS)) {
                shard = Optional.of(new ShardId(words[i].substring(AS.length())));
            } else if (words[i].startsWith(COMPRESS)) {
                compression = compression(words[i].substring(COMPRESS.length()));
            } else if (words[i].startsWith(BATCH)) {
                batching = Batching.parse(words[i].substring(BATCH.length()));
            } else {
                throw new IllegalArgumentException("target of a slot with '" + words[i] + "', which is not known");
            }
        }
        return new ShipTarget(List.of(words[0].split(",")), shard, compression, batching);
    }

    /** @throws IllegalArgumentException if there is none of that name; says which there are */
    public static Compression compression(String name) {
        for (Compression known : Compression.values()) {
            if (known.name().equalsIgnoreCase(name)) {
                return known;
            }
        }
        throw new IllegalArgumentException("no compression '" + name + "'; there are none, lz4 and zstd");
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        String name = shard.map(id -> " " + AS + id).orElse("");
        String packed = compression == Compression.NONE
                ? ""
                : " " + COMPRESS + compression.name().toLowerCase(Locale.ROOT);
        String batches = batching.equals(Batching.DEFAULT) ? "" : " " + BATCH + batching;
        return String.join(",", addresses) + name + packed + batches;
    }
}
