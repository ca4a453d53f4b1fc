package io.quorate.failover.operations.rejoin;

import java.util.Optional;

/**
 * Where a rejoin has saved what only the former primary had.
 *
 * @param file an absolute path on the machine of the caller that began the rejoin
 * @param fork the last LSN that the successor is known to have
 * @param exact whether the successor has none of the later entries
 * @param wholeState whether all keys were saved instead of the entries after the fork
 * @param lines of the file; 0 without one
 * @param setAside instead of a file, the id of the copy that a node has set aside
 */
public record RejoinReport(
        Optional<String> file, long fork, boolean exact, boolean wholeState, long lines, Optional<String> setAside) {
    /** Names the content, as the subject of a sentence. */
    String content() {
        if (setAside.isPresent()) {
            return "its whole state";
        }
        return wholeState
                ? "its whole state, " + lines + (lines == 1 ? " line," : " lines,")
                : lines + (lines == 1 ? " entry" : " entries");
    }

    String place() {
        return file.orElseGet(() -> "the set-aside replica " + setAside.orElse(""));
    }
}
