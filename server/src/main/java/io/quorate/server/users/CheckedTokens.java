package io.quorate.server.users;

import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/** The valid tokens that were used last, by their digests, so that a signature is checked once and not for each request. Thread-safe. */
final class CheckedTokens {
    private static final int ENTRY_BYTES = 768;
    private static final int VALUE_BYTES = 96;

    private final long maxBytes;
    private final SequencedMap<Bytes, TokenVerdict.Valid> byDigest = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    CheckedTokens(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized Optional<TokenVerdict.Valid> find(Bytes digest) {
        return Optional.ofNullable(byDigest.get(digest));
    }

    synchronized void add(Bytes digest, TokenVerdict.Valid token) {
        TokenVerdict.Valid replaced = byDigest.put(digest, token);
        bytes += bytesOf(token) - (replaced == null ? 0 : bytesOf(replaced));
        while (bytes > maxBytes) {
            bytes -= bytesOf(byDigest.pollFirstEntry().getValue());
        }
    }

    private static long bytesOf(TokenVerdict.Valid token) {
        return ENTRY_BYTES
                + 2L * token.caller().name().length()
                + token.caller().user().orElseThrow().claims().values().stream()
                        .flatMap(values -> values.stream())
                        .mapToLong(value -> VALUE_BYTES + 2L * value.length())
                        .sum();
    }
}
