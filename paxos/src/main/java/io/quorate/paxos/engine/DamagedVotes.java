package io.quorate.paxos.engine;

import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.DamagedAcceptorLog;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import java.io.File;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads groups from the directories of engines whose shared log was damaged. One pass over them serves all groups. Thread-safe. */
final class DamagedVotes {

    private List<Path> indexed = List.of();
    private SoftReference<DamagedAcceptorLog> index = new SoftReference<>(null);

    /** @param remains has one former directory of the engine for each time that its log was damaged */
    ClosedGroup.Ordered of(UUID group, Path remains) {
        return new ClosedGroup.Ordered() {
            @Override
            public void copyTo(Path target) throws IOException {
                LinkedTrees.link(remains, target);
            }

            @Override
            public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
                DamagedVotes.replay(indexOf(remains), group, afterIndex, into);
            }
        };
    }

    static void replay(DamagedAcceptorLog log, UUID group, long afterIndex, LogSalvage.Entries into)
            throws IOException {
        VoteDelivery delivery = new VoteDelivery(log.stateOf(group), afterIndex, into);
        log.visit(group, delivery.begin(), new DamagedAcceptorLog.Visitor() {
            @Override
            public void visit(Vote vote) throws IOException {
                delivery.take(vote);
            }

            @Override
            public void skipped(LogGap gap) throws IOException {
                delivery.skipped(gap);
            }
        });
    }

    private synchronized DamagedAcceptorLog indexOf(Path remains) throws IOException {
        List<Path> logs = Stream.ofNullable(remains.toFile().listFiles())
                .flatMap(Stream::of)
                .map(engine -> new File(engine, PaxosEngine.LOG_DIRECTORY))
                .filter(File::isDirectory)
                .sorted(Comparator.comparingLong(File::lastModified))
                .map(File::toPath)
                .toList();
        DamagedAcceptorLog known = logs.equals(indexed) ? index.get() : null;
        if (known == null) {
            known = DamagedAcceptorLog.read(logs.stream().map(Directory::onDisk).toList());
            index = new SoftReference<>(known);
            indexed = logs;
        }
        return known;
    }
}
