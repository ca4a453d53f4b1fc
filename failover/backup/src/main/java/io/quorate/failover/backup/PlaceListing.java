package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the objects in a place. A listing is not atomic: it has every object that existed while it was made, and may have others.
 *
 * @param folders by the number of each backup, the names relative to its folder
 */
record PlaceListing(NavigableMap<Integer, NavigableSet<String>> folders, List<PlaceNote> notes) {
    private static final Pattern NAME = Pattern.compile("backup-([1-9][0-9]{0,8})/(.+)");

    static PlaceListing of(ArchiveStore place) throws IOException {
        return new PlaceListing(foldersOf(place), notesOf(place));
    }

    static NavigableMap<Integer, NavigableSet<String>> foldersOf(ArchiveStore place) throws IOException {
        NavigableMap<Integer, NavigableSet<String>> found = new TreeMap<>();
        for (String name : place.list("backup-")) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                found.computeIfAbsent(Integer.valueOf(parts.group(1)), number -> new TreeSet<>())
                        .add(parts.group(2));
            }
        }
        return found;
    }

    static List<PlaceNote> notesOf(ArchiveStore place) throws IOException {
        return place.list(PlaceNote.PREFIX).stream()
                .flatMap(name -> PlaceNote.parse(name).stream())
                .toList();
    }

    /** Returns how many objects lie below a path of the place, such as {@code backup-1/data/s.1/rows}. */
    int countBelow(String path) {
        Matcher parts = NAME.matcher(path);
        if (!parts.matches()) {
            return 0;
        }
        return folders.getOrDefault(Integer.valueOf(parts.group(1)), Collections.emptyNavigableSet())
                .subSet(parts.group(2) + "/", parts.group(2) + "0")
                .size();
    }
}
