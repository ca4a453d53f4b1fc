package io.quorate.statemachine.shard.salvage;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes keys and entries as lines of JSON. Bytes that are not UTF-8 are in Base64, in a field whose name ends in {@code Base64}. */
record SalvageLines(OutputStream out) {
    void entry(LogEntry entry, String outcome) {
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("lsn", entry.lsn().value())
                .put("timestampMillis", entry.timestampMillis())
                .put("outcome", outcome);
        write(put(line, "entry", entry.payload()));
    }

    void file(String path, long offset, Bytes content) {
        write(JsonNodeFactory.instance
                .objectNode()
                .put("file", path)
                .put("offset", offset)
                .put("contentBase64", content.toArray()));
    }

    /** @param index of the engine's entry, by which the lines of several replicas can be put in order */
    void unappliedEntry(long index, Bytes payload) {
        ObjectNode line =
                JsonNodeFactory.instance.objectNode().put("index", index).put("outcome", "unknown");
        write(put(line, "entry", payload));
    }

    void unappliedRow(long index, Bytes key, Bytes row) {
        ObjectNode line =
                JsonNodeFactory.instance.objectNode().put("index", index).put("outcome", "unknown");
        write(put(put(line, "key", key), "row", row));
    }

    void key(OptionalLong lsn, Bytes key, Bytes value) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        lsn.ifPresent(written -> line.put("lsn", written));
        write(put(put(line, "key", key), "value", value));
    }

    private static ObjectNode put(ObjectNode line, String name, Bytes bytes) {
        String text = bytes.utf8();
        return Bytes.utf8(text).equals(bytes) ? line.put(name, text) : line.put(name + "Base64", bytes.toArray());
    }

    private void write(ObjectNode line) {
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
