package io.quorate.tests.cluster;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** One build of an application that counts its entries. Its save and its digest begin with the number of their format. */
public final class CountingBuild implements StatefulApplication {
    public static final String NAME = "counting";

    /** What its states and views were asked to do, apart from queries and digests. */
    public final List<String> calls = new CopyOnWriteArrayList<>();

    /** Runs within each digest, and within each query that is not empty. */
    public volatile Callable<?> duringRead = () -> 0;

    /** Is added to the count in a digest, to imitate a replica that has gone wrong. */
    public volatile long drift;

    /** What each entry adds to the count. Another value imitates an apply that was edited without a new version. */
    public volatile long step = 1;

    /** The zeros that follow the count in a save. */
    public volatile int paddingBytes;

    private final int version;
    private final boolean followsShard;
    private final boolean hasViews;

    /** @param followsShard false if it writes its own newest format whatever the shard's version is */
    public CountingBuild(int version, boolean followsShard, boolean hasViews) {
        this.version = version;
        this.followsShard = followsShard;
        this.hasViews = hasViews;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int oldestVersion() {
        return 1;
    }

    @Override
    public OwnState open(ShardId shard, Path directory) {
        return new Count();
    }

    private Bytes answer(Bytes query, long count) throws Exception {
        if (!query.isEmpty()) {
            duringRead.call();
        }
        return Bytes.utf8(String.valueOf(count));
    }

    private Optional<Bytes> hash(int format, long count) throws Exception {
        duringRead.call();
        return Optional.of(Bytes.utf8(format + "/" + (count + drift)));
    }

    private final class Count implements MemoryState {
        private int format = version;
        private long count;

        @Override
        public void useVersion(int applyVersion) {
            calls.add("version " + applyVersion);
            format = followsShard ? applyVersion : version;
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) throws IOException {
            calls.add("apply");
            count += step;
            if (entry.payload().equals(Bytes.utf8("!"))) {
                throw new IOException("poison");
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) throws Exception {
            return answer(query, count);
        }

        @Override
        public Optional<Bytes> digest() throws Exception {
            return hasViews ? Optional.empty() : hash(format, count);
        }

        @Override
        public Optional<View> view() {
            if (!hasViews) {
                return Optional.empty();
            }
            calls.add("view " + count);
            return Optional.of(new Frozen(format, count));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeInt(format);
            out.writeLong(count);
            for (int written = 0; written < paddingBytes; written += 1 << 16) {
                out.write(new byte[1 << 16]);
            }
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            int found = in.readInt();
            calls.add("read format " + found);
            if (found > version) {
                throw new CorruptFormatException("unknown format " + found);
            }
            count = in.readLong();
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }

    private final class Frozen implements OwnState.View {
        private final int format;
        private final long count;

        Frozen(int format, long count) {
            this.format = format;
            this.count = count;
        }

        @Override
        public Bytes query(Bytes query) throws Exception {
            return answer(query, count);
        }

        @Override
        public Optional<Bytes> digest() throws Exception {
            return hash(format, count);
        }

        @Override
        public void close() {
            calls.add("close view " + count);
        }
    }
}
