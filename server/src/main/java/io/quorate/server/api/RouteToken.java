package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * The token of a write through a route: the shard's own token, a tilde, and its origin. Each shard counts its own revisions, so a read
 * must know to which of them a token applies.
 *
 * @param origin the key in base64url, which also tells the shard after a split; or, for a long key, a dot and the shard's name
 */
record RouteToken(String position, String origin) {
    /** A longer key is left out, so that every token fits in a URL. */
    static final int MAX_KEY_BYTES = 512;

    private static final String SHARD_MARK = ".";

    static RouteToken of(String position, Bytes key, ShardId shard) {
        return new RouteToken(
                position, key.length() > MAX_KEY_BYTES ? SHARD_MARK + shard : ByteEncoding.BASE64URL.encode(key));
    }

    /** Returns nothing for a shard's own token. */
    static Optional<RouteToken> parse(String text) {
        int tilde = text.indexOf('~');
        return tilde < 0
                ? Optional.empty()
                : Optional.of(new RouteToken(text.substring(0, tilde), text.substring(tilde + 1)));
    }

    String text() {
        return position + "~" + origin;
    }

    /** Returns whether the token names the shard, or the shard was reached through a route that sends the token's key there. */
    boolean isOf(ShardTarget shard) {
        if (origin.startsWith(SHARD_MARK)) {
            return origin.equals(SHARD_MARK + shard.id());
        }
        byte[] key = ByteEncoding.BASE64URL.decode("after", origin).toArray();
        return shard.route().flatMap(route -> route.shardOf(key)).equals(Optional.of(shard.id()));
    }

    long revision() {
        if (!position.matches("[0-9]{1,18}")) {
            throw HttpProblem.invalid("'after' is not the token of a write to a Raft or Paxos shard");
        }
        return Long.parseLong(position);
    }
}
