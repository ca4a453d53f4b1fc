package io.quorate.tests.node;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A build of an application whose state lists the apply version of each of its entries, such as {@code 112}.
 *
 * @param stuck whether it fails at every entry
 */
record VersionMarks(int oldest, int newest, boolean stuck) {
    static final String NAME = "marks";

    VersionMarks(int oldest, int newest) {
        this(oldest, newest, false);
    }

    Application application(boolean ownState) {
        return ownState ? new InMemory() : new InStore();
    }

    private String mark(String marks, int version) {
        if (stuck) {
            throw new IllegalStateException("this build applies nothing");
        }
        return marks + version;
    }

    private abstract class Build implements Application {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public int oldestVersion() {
            return oldest;
        }

        @Override
        public int version() {
            return newest;
        }
    }

    private final class InStore extends Build {
        private final Bytes key = Bytes.utf8(NAME);

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            state.put(key, Bytes.utf8(mark(state.get(key).map(Bytes::utf8).orElse(""), state.applyVersion())));
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return state.get(key).orElse(Bytes.EMPTY);
        }
    }

    private final class InMemory extends Build implements StatefulApplication {
        @Override
        public OwnState open(ShardId shard, Path directory) {
            return new MemoryState() {
                private String marks = "";

                @Override
                public ApplyResult apply(LogEntry entry, ApplyContext context) {
                    marks = mark(marks, context.applyVersion());
                    return ApplyResult.OK;
                }

                @Override
                public Bytes query(Bytes query) {
                    return Bytes.utf8(marks);
                }

                @Override
                public void writeTo(DataOutputStream out) throws IOException {
                    out.writeUTF(marks);
                }

                @Override
                public void readFrom(DataInputStream in) throws IOException {
                    marks = in.readUTF();
                }
            };
        }
    }
}
