package io.quorate.wal.merge;

import io.quorate.wal.log.Bytes;
import java.util.Objects;
import java.util.Optional;

/** A question to one replica of a multi-master shard. It is sent inside a {@link MergeRead}. */
public sealed interface MergeQuery {
    /** The most keys in one page. */
    int MAX_LIMIT = 10_000;

    /** Which keys a scan returns, and how. The order of the constants is part of the encoding. */
    enum View {
        /** All keys, as a {@link Get} shows them. */
        ALL,
        /** The keys that are in conflict. An index finds them without reading the others. */
        CONFLICTS,
        /** All keys, without applying the shard's merge function; for exports. */
        STORED
    }

    /** Reads one key; answered with {@link MergeResult.Found}. */
    record Get(Bytes key) implements MergeQuery {
        public Get {
            MergeCodec.checkKey(key);
        }
    }

    /**
     * Reads keys in order; answered with a {@link MergeResult.Page}.
     *
     * @param from the first key wanted; no bytes for the beginning
     * @param to the first key not wanted; empty for the end
     * @param limit 1 to {@link #MAX_LIMIT}
     * @param view which keys to return
     */
    record Scan(Bytes from, Optional<Bytes> to, int limit, View view) implements MergeQuery {
        public Scan {
            if (!from.isEmpty()) {
                MergeCodec.checkKey(from);
            }
            to.ifPresent(MergeCodec::checkKey);
            Objects.requireNonNull(view, "view");
            if (limit < 1 || limit > MAX_LIMIT) {
                throw new IllegalArgumentException("limit " + limit + " is not 1 to " + MAX_LIMIT);
            }
        }

        /** Returns a scan of the whole shard. */
        public static Scan all(View view) {
            return new Scan(Bytes.EMPTY, Optional.empty(), MAX_LIMIT, view);
        }

        /** Returns the rest of this scan, from the key that a page names as next. */
        public Scan continueAt(Bytes key) {
            return new Scan(key, to, limit, view);
        }
    }

    /** Reads the whole state; answered with a {@link MergeResult.Summary}. */
    record Digest() implements MergeQuery {}
}
