package io.quorate.wal.stripe.store;

import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Rebuild and scrub of one shard's objects in turns, each of which goes on at the stripe where the last one ended. One thread may rebuild while
 * another scrubs.
 */
public final class Turns {
    private final ObjectLog log;
    private final ChunkNodes nodes;
    private final Bookmarks bookmarks = new Bookmarks();
    private final Scrub scrub;

    /** @param scrubbedBytesPerSecond to read at most; 0 for no limit */
    public Turns(ObjectLog log, ChunkNodes nodes, long scrubbedBytesPerSecond) {
        this.log = log;
        this.nodes = nodes;
        this.scrub = new Scrub(log, nodes, new Pace(scrubbedBytesPerSecond), progress -> {});
    }

    /**
     * Writes lost chunks anew, until all are or the turn is over. What somebody else is at is left to them while they get on.
     *
     * @return what this turn did
     */
    public Rebuild.Report rebuild(Survey survey, Rebuild.Plan plan, BooleanSupplier over) throws IOException {
        bookmarks.look(survey);
        return new Rebuild(log, nodes, plan, progress -> {}, bookmarks).run(survey, over);
    }

    /**
     * Checks chunks, until the last object is done or the turn is over.
     *
     * @param found hears what this turn found, also if it fails
     */
    public void scrub(BooleanSupplier over, Consumer<Scrub.Report> found) throws IOException {
        try {
            scrub.run(over);
        } finally {
            found.accept(scrub.takeReport());
        }
    }

    /** Whether the last turn of the scrub left something; else the next one begins with the first object. */
    public boolean isScrubUnderWay() {
        return scrub.isUnderWay();
    }
}
