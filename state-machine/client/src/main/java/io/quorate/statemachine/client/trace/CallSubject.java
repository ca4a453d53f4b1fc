package io.quorate.statemachine.client.trace;

import io.quorate.wal.log.CallerText;
import java.util.Optional;

/**
 * What a call has asked for, without its values. The texts are cut, because an HTTP caller chooses them.
 *
 * @param target the shard, or the route that an HTTP call has named
 * @param kind {@code command}, {@code query}, {@code message} or {@code timer}
 * @param caller a user's claims are dropped
 */
public record CallSubject(String target, String request, String kind, Optional<String> caller) {
    private static final int MAX_CHARS = 128;

    public CallSubject {
        target = cut(target);
        request = cut(request);
        caller = caller.map(CallerText::withoutClaims).map(CallSubject::cut);
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS);
    }
}
