package io.quorate.cli.command.recovery;

import io.quorate.statemachine.cluster.ship.S3PlaceUri;
import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Where releases up to 0.3 put what was meant for a place in S3 whose prefix has {@code #}, {@code ?} or {@code %}. */
record FormerS3Place(String typed, String former) {
    /** Returns nothing if those releases used the place as it is typed. */
    static Optional<FormerS3Place> of(String typed) {
        String former = S3PlaceUri.decode(typed);
        return former.equals(typed) ? Optional.empty() : Optional.of(new FormerS3Place(typed, former));
    }

    String describe() {
        return "releases up to 0.3 took '" + typed + "' for '" + former + "', and what they wrote is there";
    }

    /**
     * Returns the place to use, and notes the former one if only that has data. It is read instead only if it is another spelling of
     * the whole prefix, because several places share one that was cut short.
     *
     * @param marker begins the name of an object that every used place has
     */
    String choose(boolean reading, String marker, Function<String, ArchiveStore> stores, Consumer<String> note)
            throws IOException {
        if (!stores.apply(typed).list(marker).isEmpty() || !formerHas(marker, stores)) {
            return typed;
        }
        boolean readsFormer = reading && !S3PlaceUri.isCut(typed);
        note.accept(describe() + (readsFormer ? "; reading that" : "; name that place to use it"));
        return readsFormer ? former : typed;
    }

    private boolean formerHas(String marker, Function<String, ArchiveStore> stores) {
        try {
            return !stores.apply(former).list(marker).isEmpty();
        } catch (IOException outsideTheCallersPermissions) {
            return false;
        }
    }
}
