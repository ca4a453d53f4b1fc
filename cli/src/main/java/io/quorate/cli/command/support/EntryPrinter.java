package io.quorate.cli.command.support;

import io.quorate.statemachine.subscribe.TrailEntry;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/** Forms in which entries are printed. Call {@link #begin}, {@link #print} for each, {@link #end}. */
public interface EntryPrinter {
    /** Nothing was printed before. */
    default void begin() {}

    void print(TrailEntry entry) throws IOException;

    /** What was printed reaches its reader now. */
    default void flush() throws IOException {}

    /**
     * Nothing is printed after this.
     *
     * @param next LSN to read on from
     * @return whether the failure was told here
     */
    default boolean end(Lsn next, Optional<ObjectNode> failure) {
        return false;
    }

    /** One JSON object: {@code shard}, {@code entries}, {@code next}, and {@code error} if it came to that. */
    static EntryPrinter oneObject(Output output, ShardId shard, Function<TrailEntry, ?> json) {
        return new EntryPrinter() {
            private String separator = "";

            @Override
            public void begin() {
                output.line("{\"shard\":" + Output.toJson(shard.value()) + ",\"entries\":[");
            }

            @Override
            public void print(TrailEntry entry) {
                output.line(separator + Output.toJson(json.apply(entry)));
                separator = ",";
            }

            @Override
            public boolean end(Lsn next, Optional<ObjectNode> failure) {
                output.line("],\"next\":" + next.value()
                        + failure.map(error -> ",\"error\":" + error).orElse("") + "}");
                return true;
            }
        };
    }

    /** A JSON object a line: of entries without an end. */
    static EntryPrinter objects(Output output, Function<TrailEntry, ?> json) {
        return entry -> output.line(Output.toJson(json.apply(entry)));
    }

    /** Each preceded by its length in four bytes. */
    static EntryPrinter frames(OutputStream out) {
        DataOutputStream data = new DataOutputStream(out);
        return new EntryPrinter() {
            @Override
            public void print(TrailEntry entry) throws IOException {
                data.writeInt(entry.data().length());
                data.write(entry.data().toArray());
            }

            @Override
            public void flush() throws IOException {
                data.flush();
            }
        };
    }

    /** A line each, in a form that lines can have. */
    static EntryPrinter lines(OutputStream out, boolean withLsn, Function<TrailEntry, Bytes> form) {
        return new EntryPrinter() {
            @Override
            public void print(TrailEntry entry) throws IOException {
                if (withLsn) {
                    out.write((entry.lsn() + "\t").getBytes(StandardCharsets.UTF_8));
                }
                form.apply(entry).writeTo(out);
                out.write('\n');
            }

            @Override
            public void flush() throws IOException {
                out.flush();
            }
        };
    }
}
