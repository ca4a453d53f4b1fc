package io.quorate.wal.stripe.store;

import io.quorate.wal.stripe.Place;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.HeldChunks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What one turn of a rebuild leaves for the next: where it broke off, since a node that is asked how far it is reads all that it has, and what
 * somebody else is writing. Should a node lose something between turns, its file is not finished, as within one. For one thread.
 */
final class Bookmarks {
    private final Map<Map<Integer, Place>, ChunkTargets> own = new HashMap<>();
    /** Bytes in places that were begun, by the last look. */
    private Map<Place, Long> sizes = Map.of();

    private final Set<Place> growing = new HashSet<>();

    /** Before a turn. Forgets what is not under way any more. */
    void look(Survey survey) {
        Map<Place, Long> now = new HashMap<>();
        for (StripedObject object : survey.objects().published()) {
            for (int seat = 0; seat < object.seats().size(); seat++) {
                Optional<Place> next = object.seats().get(seat).next();
                if (next.isPresent()) {
                    HeldChunks begun = survey.held()
                            .getOrDefault(next.get().node(), Map.of())
                            .get(ChunkFile.of(
                                    survey.group(), object, seat, next.get().epoch()));
                    now.put(next.get(), begun == null ? 0 : begun.bytes());
                }
            }
        }
        own.keySet().removeIf(places -> !now.keySet().containsAll(places.values()));
        growing.clear();
        now.forEach((place, bytes) -> {
            if (bytes > sizes.getOrDefault(place, 0L)) {
                growing.add(place);
            }
        });
        own.keySet().forEach(places -> growing.removeAll(places.values()));
        sizes = now;
    }

    /** Whether somebody else has written on at one of some seats between the last two looks: they are left to them, and to their rate. */
    boolean areOthers(StripedObject object, Set<Integer> seats) {
        return seats.stream()
                .flatMap(seat -> object.seats().get(seat).next().stream())
                .anyMatch(growing::contains);
    }

    void put(Map<Integer, Place> places, ChunkTargets targets) {
        own.put(places, targets);
    }

    Optional<ChunkTargets> take(Map<Integer, Place> places) {
        return Optional.ofNullable(own.remove(places));
    }
}
