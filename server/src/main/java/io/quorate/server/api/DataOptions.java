package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** Reads the parameters that the routes of data share. Each method throws {@link HttpProblem} with status 400. */
final class DataOptions {
    private static final long DEFAULT_PAGE = 100;
    private static final long MAX_PAGE = 1000;
    private static final Map<String, WriteConcern> CONCERNS =
            Map.of("one", WriteConcern.ONE, "majority", WriteConcern.MAJORITY, "all", WriteConcern.ALL);

    private DataOptions() {}

    static WriteConcern concern(ShardTarget shard, HttpCall call) {
        return call.text("concern")
                .map(name -> ApiInput.oneOf("concern", name, CONCERNS))
                .orElse(shard.isGossip() ? WriteConcern.TWO_IF_REACHABLE : WriteConcern.MAJORITY);
    }

    /** Returns the name of the concern in a write's receipt. */
    static String nameOf(WriteConcern concern) {
        return switch (concern) {
            case WriteConcern.One _, WriteConcern.TwoIfReachable _ -> "one";
            case WriteConcern.Quorum(int n) -> "quorum=" + n;
            case WriteConcern.Majority _ -> "majority";
            case WriteConcern.All _ -> "all";
        };
    }

    static boolean isConditional(HttpCall call) {
        return call.header("If-Match").isPresent()
                || call.header("If-None-Match").isPresent();
    }

    /** Refuses a condition that the write would otherwise ignore. */
    static void requireUnconditional(HttpCall call) {
        if (isConditional(call)) {
            throw HttpProblem.invalid("If-Match and If-None-Match apply only to a single key of a Raft or Paxos shard");
        }
    }

    static KvQuery.Range range(HttpCall call) {
        Bytes prefix = ByteEncoding.key(call, "prefix");
        Bytes start = call.bytes("cursor").isPresent() ? cursor(call, prefix) : from(call, prefix);
        return KvQuery.prefix(prefix)
                .continueAt(start.compareTo(prefix) > 0 ? start : prefix)
                .withLimit(
                        call.number("limit", 1, MAX_PAGE).orElse(DEFAULT_PAGE).intValue());
    }

    /** A cursor takes precedence over {@code from}, so that a caller can add it to an otherwise unchanged request. */
    private static Bytes cursor(HttpCall call, Bytes prefix) {
        Bytes cursor =
                ByteEncoding.BASE64URL.decode("cursor", call.bytes("cursor").orElseThrow());
        if (cursor.isEmpty()) {
            return from(call, prefix);
        }
        if (!startsWith(cursor, prefix)) {
            throw HttpProblem.invalid(
                    "'cursor' is not the 'next' of a page with this prefix; keep 'prefix' and 'encoding' as they were");
        }
        return cursor;
    }

    /** Refuses a key that has the prefix only if the two are read in different encodings, since the page would be the wrong one. */
    private static Bytes from(HttpCall call, Bytes prefix) {
        Bytes from = ByteEncoding.key(call, "from");
        String given = call.text("from").orElse("");
        if (!startsWith(from, prefix)
                && isBase64With(given, call.bytes("prefix").orElseThrow())) {
            throw HttpProblem.invalid(
                    "'from' is in base64url but 'prefix' is not; for the next page, repeat the first request with 'next' as 'cursor'");
        }
        return from;
    }

    private static boolean isBase64With(String text, Bytes prefix) {
        try {
            return startsWith(Bytes.wrap(Base64.getUrlDecoder().decode(text)), prefix);
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    private static boolean startsWith(Bytes key, Bytes prefix) {
        return key.length() >= prefix.length() && key.slice(0, prefix.length()).equals(prefix);
    }

    static ReadPreference preference(ReadConsistency consistency) {
        return consistency.equals(ReadConsistency.LINEARIZABLE) ? ReadPreference.PRIMARY : ReadPreference.NEAREST;
    }

    /** Returns the consistency of a read of a Raft or Paxos shard. */
    private static ReadConsistency consistency(HttpCall call) {
        ReadConsistency named = consistency(call, "linearizable");
        return call.number("after", 0, Long.MAX_VALUE)
                .<ReadConsistency>map(ReadConsistency.After::new)
                .orElse(named);
    }

    /** A revision counts in one shard. Where it may be another's, a linearizable read sees its write too. */
    static ReadConsistency consistency(ShardTarget shard, HttpCall call) {
        Optional<RouteToken> token = call.text("after").flatMap(RouteToken::parse);
        if (token.isEmpty()) {
            ReadConsistency asked = consistency(call);
            return shard.route().isPresent() && asked instanceof ReadConsistency.After
                    ? ReadConsistency.LINEARIZABLE
                    : asked;
        }
        ReadConsistency otherwise = consistency(call, "linearizable");
        return token.get().isOf(shard) ? new ReadConsistency.After(token.get().revision()) : otherwise;
    }

    static SessionToken gossipToken(ShardTarget shard, HttpCall call) {
        if (!consistency(call, "eventual").equals(ReadConsistency.EVENTUAL)) {
            throw HttpProblem.invalid(
                    "a gossip shard has only eventual reads; pass a write's token as 'after' to see that write");
        }
        Optional<RouteToken> token = call.text("after").flatMap(RouteToken::parse);
        Optional<String> text = token.isEmpty()
                ? call.text("after")
                : token.filter(routed -> shard.route().isEmpty() || routed.isOf(shard))
                        .map(RouteToken::position);
        return HttpProblem.validated(() -> text.map(SessionToken::parse).orElse(SessionToken.NONE));
    }

    private static ReadConsistency consistency(HttpCall call, String byDefault) {
        if (call.text("after").isPresent() && call.text("consistency").isPresent()) {
            throw HttpProblem.invalid("give either 'after' or 'consistency'");
        }
        String name = call.text("consistency").orElse(byDefault);
        Optional<Long> bound =
                call.number("maxStalenessMillis", 1, Duration.ofDays(1).toMillis());
        if (name.equals("bounded") != bound.isPresent()) {
            throw HttpProblem.invalid("consistency=bounded and 'maxStalenessMillis' must be given together");
        }
        return switch (name) {
            case "linearizable" -> ReadConsistency.LINEARIZABLE;
            case "bounded" -> new ReadConsistency.BoundedStaleness(Duration.ofMillis(bound.orElseThrow()));
            case "eventual" -> ReadConsistency.EVENTUAL;
            default ->
                throw HttpProblem.invalid(
                        "'consistency' must be linearizable, bounded or eventual, not '" + name + "'");
        };
    }
}
