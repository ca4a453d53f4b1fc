package io.quorate.tests.chaos;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** A node process whose application stores each entry that has a payload as an immutable file. */
public final class TablesNode implements StatefulApplication {
    static final String NAME = "tables";

    /** This query counts the files that the state was opened with. Any other returns a checksum of all files. */
    static final Bytes OPENED_WITH = Bytes.utf8("opened");

    public static void main(String[] args) throws IOException, InterruptedException {
        SqliteNode.serve(args, TablesNode::new);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isImmutable(String file) {
        return true;
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws IOException {
        return new Tables(directory, filesOf(directory).size());
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private record Tables(Path directory, int openedWith) implements OwnState {
        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) throws IOException {
            if (!entry.payload().isEmpty()) {
                Files.write(
                        directory.resolve("%09d".formatted(entry.lsn().value())),
                        entry.payload().toArray());
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) throws IOException {
            if (query.equals(OPENED_WITH)) {
                return Bytes.utf8(Integer.toString(openedWith));
            }
            CRC32C checksum = new CRC32C();
            for (Path file : filesOf(directory)) {
                checksum.update(Files.readAllBytes(file));
            }
            return Bytes.utf8(Long.toString(checksum.getValue()));
        }

        @Override
        public Saver save(Path saved) throws IOException {
            for (Path file : filesOf(directory)) {
                Files.createLink(saved.resolve(file.getFileName()), file);
            }
            return Saver.DONE;
        }
    }
}
