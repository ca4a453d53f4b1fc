package com.example.trending;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Scores pages by their recent views. The state is an ordinary map. */
public final class Trending implements StatefulApplication {

    static final String NAME = "trending";
    static final ShardId SHARD = new ShardId("pages");
    static final Codec<Command> COMMANDS = new JsonCodec<>(Command.class);
    static final Codec<Long> NUMBERS = new JsonCodec<>(Long.class);
    private static final int MAX_PAGE_LENGTH = 200;

    enum Action {
        VIEW,
        HALVE
    }

    record Command(Action action, String page) {
        Command {
            Objects.requireNonNull(action, "action");
            Objects.requireNonNull(page, "page");
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Version 2 compresses its saves. This build still has version 1, so it can be deployed node by node. */
    @Override
    public int version() {
        return 2;
    }

    @Override
    public int oldestVersion() {
        return 1;
    }

    @Override
    public OwnState open(ShardId shard, Path directory) {
        return new Scores();
    }

    private static final class Scores implements MemoryState {
        private final Map<String, Long> scores = new TreeMap<>();
        private boolean compressed;

        /** Older builds open this build's saves until the shard is upgraded, so the format follows the shard's version. */
        @Override
        public void useVersion(int applyVersion) {
            compressed = applyVersion >= 2;
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return COMMANDS.apply(entry, command -> command.action() == Action.VIEW ? view(command.page()) : halve());
        }

        private ApplyResult view(String page) {
            if (page.length() > MAX_PAGE_LENGTH) {
                return ApplyResult.refusal("a page's name has at most " + MAX_PAGE_LENGTH + " characters");
            }
            return ApplyResult.of(NUMBERS.encode(scores.merge(page, 1L, Long::sum)));
        }

        private ApplyResult halve() {
            scores.replaceAll((page, score) -> score / 2);
            scores.values().removeIf(score -> score == 0);
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes page) {
            return NUMBERS.encode(scores.getOrDefault(page.utf8(), 0L));
        }

        @Override
        public void writeTo(DataOutputStream file) throws IOException {
            try (DataOutputStream out =
                    compressed ? new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(file))) : file) {
                writeScores(out);
            }
        }

        private void writeScores(DataOutputStream out) throws IOException {
            out.writeInt(scores.size());
            for (Map.Entry<String, Long> score : scores.entrySet()) {
                out.writeUTF(score.getKey());
                out.writeLong(score.getValue());
            }
        }

        @Override
        public void readFrom(DataInputStream file) throws IOException {
            try (DataInputStream in =
                    compressed ? new DataInputStream(new BufferedInputStream(new GZIPInputStream(file))) : file) {
                for (int left = in.readInt(); left > 0; left--) {
                    scores.put(in.readUTF(), in.readLong());
                }
            }
        }

        /** Hashes the scores and not the save, so that every build and every JVM gives the same digest. */
        @Override
        public Optional<Bytes> digest() throws Exception {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            writeScores(new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), hash)));
            return Optional.of(Bytes.wrap(hash.digest()));
        }
    }
}
