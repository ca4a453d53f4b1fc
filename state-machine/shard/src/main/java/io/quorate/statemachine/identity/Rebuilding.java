package io.quorate.statemachine.identity;

import java.nio.file.Path;

/**
 * What an operator does about a data directory that is damaged, in words that work: of one shard alone nothing can be taken away, since a
 * peer that has forgotten its votes must not come back. API: internal.
 */
public final class Rebuilding {
    private Rebuilding() {}

    /** @param damaged file or directory that lies in the data directory */
    public static String steps(Path damaged) {
        return "To rebuild this node from the others, which must have a majority without it: move the whole data directory that "
                + damaged
                + " lies in away and keep it until all is whole again, start the node on an empty one (it comes back"
                + " as a new peer), remove its earlier life from each of its shards (quorate peers remove) and add it again (quorate"
                + " peers add): it receives a snapshot and the entries after it. Do not delete or edit single files to get it started:"
                + " acknowledged entries may be lost.";
    }
}
