package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * The token of a write through a route: the shard's own token, a tilde, and the key in base64url. Each shard counts its own revisions, so
 * a read must know to which of them a token applies. Unlike the shard's name, the key still tells that after a split.
 */
record RouteToken(String position, Bytes key) {
    /** A longer key is left out, so that every token fits in a URL. */
    static final int MAX_KEY_BYTES = 512;

    /** Returns nothing for a shard's own token. */
    static Optional<RouteToken> parse(String text) {
        int tilde = text.indexOf('~');
        return tilde < 0
                ? Optional.empty()
                : Optional.of(new RouteToken(
                        text.substring(0, tilde), ByteEncoding.BASE64URL.decode("after", text.substring(tilde + 1))));
    }

    String text() {
        return key.length() > MAX_KEY_BYTES ? position : position + "~" + ByteEncoding.BASE64URL.encode(key);
    }

    /** Returns whether the shard was reached through a route that sends the token's key there. */
    boolean isOf(ShardTarget shard) {
        Optional<Route> route = shard.route();
        return route.flatMap(known -> known.shardOf(key.toArray())).equals(Optional.of(shard.id()));
    }

    long revision() {
        if (!position.matches("[0-9]{1,18}")) {
            throw HttpProblem.invalid("'after' is not the token of a write to a Raft or Paxos shard");
        }
        return Long.parseLong(position);
    }
}
