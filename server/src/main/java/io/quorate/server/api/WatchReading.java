package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpProblem;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.Set;

/**
 * The outcome of one read of a watched query.
 *
 * @param event that of a refusal withholds nothing, so it is only compared and never sent
 * @param personal true if the handler may have looked at its caller on any shard
 * @param shards those that the read has reached, on each of which a receiver needs its role
 */
record WatchReading(Bytes event, Optional<HttpProblem> refusal, boolean personal, Set<ShardId> shards) {
    private static final int START_BYTES = "data: ".length();
    private static final int END_BYTES = "\n\n".length();

    WatchReading {
        shards = Set.copyOf(shards);
    }

    static String eventOf(HttpProblem refusal) {
        return EventText.problem("refusal", refusal);
    }

    /** Returns the event that turns an earlier result into this one, unless it is no smaller than the whole event. */
    Optional<Bytes> patchFrom(WatchReading earlier) {
        if (refusal.isPresent() || earlier.refusal.isPresent()) {
            return Optional.empty();
        }
        return JsonPatches.between(earlier.document(), document())
                .map(patch -> Bytes.utf8("event: patch\n" + EventText.message(patch)))
                .filter(patch -> patch.length() < event.length());
    }

    private Bytes document() {
        return event.slice(START_BYTES, event.length() - START_BYTES - END_BYTES);
    }
}
