package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.tables.calls.CallForm;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The forms of the requests that callers have named, so that a further call needs no trip to a replica before it is sent. A form may be
 * outdated, because the replica checks it. Thread-safe.
 */
final class CallForms {
    /** Only requests that exist get a form, so this limit matters only after many shards were removed. */
    private static final int MAX_FORMS = 10_000;

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Name(ShardId shardOrRoute, boolean routed, String request) {
        static Name of(HttpCall call, boolean routed) {
            return new Name(ApiInput.shard(call), routed, call.text("request").orElseThrow());
        }
    }

    /** @param groups those of the shards that may get such calls. A shard that was created again may have an application that checks nothing */
    record Known(CallForm form, Set<UUID> groups) {
        boolean isOf(ShardTarget shard) {
            return groups.contains(shard.group());
        }
    }

    private final Map<Name, Known> forms = new ConcurrentHashMap<>();
    private final Map<Name, Long> pausedAtNanos = new ConcurrentHashMap<>();

    /** Returns nothing for a large body, whose check would hold up the shard's other commands. */
    Optional<Known> find(HttpCall call, boolean routed, Kind kind) {
        return Optional.ofNullable(forms.get(Name.of(call, routed)))
                .filter(known -> known.form().kind() == kind && isSmall(call));
    }

    private static boolean isSmall(HttpCall call) {
        return call.body().length() <= BodyDecoders.LARGE_BYTES;
    }

    /** Keeps the form of a call that a replica has prepared. If that has none, the next call would most likely be declined too. */
    void learn(HttpCall call, JsonCall prepared, ShardTarget shard) {
        if (!isSmall(call)) {
            return;
        }
        if (forms.size() >= MAX_FORMS) {
            forms.clear();
            pausedAtNanos.clear();
        }
        Name name = Name.of(call, shard.route().isPresent());
        if (pausedAtNanos.computeIfPresent(name, (any, at) -> System.nanoTime() - at < PAUSE_NANOS ? at : null)
                != null) {
            return;
        }
        prepared.form(name.routed())
                .ifPresentOrElse(
                        form -> forms.merge(name, new Known(form, Set.of(shard.group())), CallForms::joined),
                        () -> forms.remove(name));
    }

    /**
     * Has the calls of a route's request prepared for a while, because a form has led one to a shard that is unavailable. Its constructor may
     * change the key to that of a shard which serves.
     */
    void pause(HttpCall call) {
        Name name = Name.of(call, true);
        pausedAtNanos.put(name, System.nanoTime());
        forms.remove(name);
    }

    private static Known joined(Known earlier, Known later) {
        Set<UUID> groups = new HashSet<>(later.groups());
        if (earlier.form().matches(later.form())) {
            groups.addAll(earlier.groups());
        }
        return new Known(later.form(), groups);
    }
}
