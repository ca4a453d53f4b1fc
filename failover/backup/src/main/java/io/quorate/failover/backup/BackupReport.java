package io.quorate.failover.backup;

import io.quorate.failover.procedure.Memo;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Tells a listener how one call progresses, and collects what the operator has to know afterwards. */
final class BackupReport {
    private final BackupListener listener;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<String> gaps = new ArrayList<>();
    private Consumer<String> record = line -> {};
    private Optional<Memo> keeper = Optional.empty();

    /** What an operation keeps of a report for its next runner. */
    record Notes(List<String> warnings, List<String> gaps) {}

    BackupReport(BackupListener listener) {
        this.listener = listener;
    }

    /** Also gives the progress to the record of an operation, which throws if the operation must stop. */
    BackupReport recordedBy(Consumer<String> lines) {
        record = lines;
        return this;
    }

    /** Throws if the operation must stop. */
    void checkNotStopped() {
        record.accept("");
    }

    /** Begins with the notes in a memo, and writes each new one there before the work goes on. */
    void keepIn(Memo memo) {
        memo.read(Notes.class).ifPresent(earlier -> {
            warnings.addAll(earlier.warnings());
            gaps.addAll(earlier.gaps());
        });
        keeper = Optional.of(memo);
    }

    /** Every reader sees the record of an operation, so that names no file. */
    void progressOfFile(String verb, ShardId shard, String name) {
        record.accept(verb + " the striped files of shard " + shard);
        listener.step(verb + " striped file " + shard + ":" + name);
    }

    void progress(String line) {
        record.accept(line);
        listener.step(line);
    }

    void progress(String line, long sizeBytes) {
        record.accept(line);
        listener.step(line, sizeBytes);
    }

    /** Returns a receiver for the number of bytes that one step has handled so far. */
    LongConsumer bytes(String verb) {
        return listener.bytes(verb);
    }

    void warn(String warning) {
        if (warnings.add(warning)) {
            keeper.ifPresent(memo -> memo.write(new Notes(warnings(), gaps())));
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

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the warnings of {@link #lacks}. */
    List<String> gaps() {
        return List.copyOf(gaps);
    }

    BackupResult result(StoredBackup backup, List<BackupManifest.SavedShard> shards) {
        return new BackupResult(backup.info(shards), warnings(), !gaps.isEmpty());
    }
}
