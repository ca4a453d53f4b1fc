package io.quorate.statemachine.store.apply;

import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The ledger for an engine that delivers only what is in its own durable log. The end of that log is the bound, unless the replica halted:
 * then an empty file {@code halted.INDEX} names the last entry that it can have applied. The file is deleted before a later entry becomes
 * visible. After the death of a process, {@link LastApplied} gives the bound if the machine has not rebooted.
 */
final class HaltMarker implements ApplyLedger {
    private static final String PREFIX = "halted.";

    private final Path directory;
    private final LastApplied last;
    private final long appliedBefore;
    private OptionalLong halted;

    /** @param logEnd the last index in the engine's log */
    HaltMarker(Path directory, long logEnd, LastApplied last) throws IOException {
        this.last = last;
        this.directory = directory;
        this.halted = markers().stream()
                .mapToLong(file -> Long.parseLong(file.getFileName().toString().substring(PREFIX.length())))
                .max();
        this.appliedBefore = halted.orElse(last.load().orElse(logEnd));
    }

    private List<Path> markers() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("halted\\.-?\\d{1,18}"))
                    .toList();
        }
    }

    @Override
    public long appliedBefore() {
        return appliedBefore;
    }

    /** The engine says with each entry whether another follows. */
    @Override
    public long committedIndex() {
        return Long.MAX_VALUE;
    }

    @Override
    public void liveDirectoryWiped(long index) throws IOException {
        last.begin(Math.max(index, appliedBefore));
    }

    @Override
    public void applied(long index) throws IOException {
        last.advance(index);
        if (halted.isPresent() && index > halted.getAsLong()) {
            for (Path marker : markers()) {
                Files.delete(marker);
            }
            DurableFiles.syncDirectory(directory);
            halted = OptionalLong.empty();
        }
    }

    @Override
    public void parked(long lastApplied) throws IOException {
        long index = Math.max(lastApplied, appliedBefore);
        halted = OptionalLong.of(index);
        DurableFiles.writeAtomically(directory.resolve(PREFIX + index), ByteBuffer.allocate(0));
    }

    @Override
    public boolean isClosing() {
        return false;
    }

    @Override
    public void release() {
        last.close();
    }
}
