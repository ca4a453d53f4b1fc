package io.quorate.tests.sequences;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the operator has set up for one shard name, and so may expect to work. */
final class Shard {
    final String name;

    String application = "kv";

    /** The site that should take its writes. */
    Site primary;
    /** Whether the other site was attached as a standby of the present primary. */
    boolean attached;
    /** Whether the other site has a former primary that was not rejoined yet. */
    boolean needsRejoin;
    /** Whether an arbiter was set since the last promotion. */
    boolean hasArbiter;
    /** Whether the operator has been shown that the arbiter works since either side last lost its data. */
    boolean arbiterConfirmed;

    Optional<Path> archive = Optional.empty();

    /** The keys that were put with a short time to live. */
    final Set<String> expiring = new TreeSet<>();

    /** Its newest backup. */
    Optional<BackupActions.Backup> backup = Optional.empty();

    /** Its striped files by name, each with the machines that have lost their chunks since the cluster was last healthy. */
    final Map<String, Set<Machine>> files = new TreeMap<>();

    /** If a reader has a slot on it, the writes that this reader must still receive. */
    Optional<Set<String>> unread = Optional.empty();

    /** For a half of a split, a key of the other half. */
    Optional<String> foreignKey = Optional.empty();

    /** The key that each version was read with. */
    final Map<Long, String> versions = new HashMap<>();

    /** Whether a member's disk went back to an image, which no node can notice. Its log may have forked since. */
    boolean wentBack;

    Shard(String name, Site primary) {
        this.name = name;
        this.primary = primary;
    }

    /** Notes the end of what a restore does not bring back: the slots, and with them the standby, the arbiter and the archive. */
    void loseCopies() {
        attached = false;
        hasArbiter = false;
        arbiterConfirmed = false;
        archive = Optional.empty();
        unread = Optional.empty();
    }

    @Override
    public String toString() {
        return name;
    }
}
