package io.quorate.failover.backup;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/** Tells a listener how one call progresses, and collects what the operator has to know afterwards. */
final class BackupReport {
    private final BackupListener listener;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<String> gaps = new ArrayList<>();

    BackupReport(BackupListener listener) {
        this.listener = listener;
    }

    void progress(String line) {
        listener.step(line);
    }

    void progress(String line, long sizeBytes) {
        listener.step(line, sizeBytes);
    }

    /** Returns a receiver for the number of bytes that one step has handled so far. */
    LongConsumer bytes(String verb) {
        return listener.bytes(verb);
    }

    void warn(String warning) {
        if (warnings.add(warning)) {
            listener.warning(warning);
        }
    }

    /** Warns that the result may lack data. */
    void lacks(String warning) {
        if (!gaps.contains(warning)) {
            gaps.add(warning);
        }
        warn(warning);
    }

    /** Returns the warnings of {@link #lacks}. */
    List<String> gaps() {
        return List.copyOf(gaps);
    }

    BackupResult result(StoredBackup backup, List<BackupManifest.SavedShard> shards) {
        return new BackupResult(backup.info(shards), List.copyOf(warnings), !gaps.isEmpty());
    }
}
