package io.quorate.tests.kit;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * An own state in three releases, with the apply versions 1..1, 1..2 and 2..3. Its digest is its save.
 *
 * <ol>
 *   <li>{@code add NAME} adds a point and returns the score. Scores are saved as text.
 *   <li>Scores are saved as numbers, with their total, which {@code total} returns. The build adds the query {@code ?players}.
 *   <li>{@code double NAME} doubles a score. The build can no longer read the first format.
 * </ol>
 *
 * @param version the release, which is also its newest apply version
 */
public record Scores(int version, Fault fault) implements StatefulApplication {
    /** A mistake in the second release. */
    public enum Fault {
        NONE,
        HAS_NO_DIGEST,
        DROPS_THE_OLD_VERSION,
        TAKES_THE_NEW_COMMAND_EARLY,
        REWORDS_A_RESULT,
        REWORDS_AN_ANSWER,
        DROPS_A_QUERY,
        SETS_A_TIMER,
        TRIMS_EARLY,
        HASHES_THE_NEW_FORMAT_EARLY,
        SAVES_THE_NEW_FORMAT_EARLY,
        CANNOT_READ_THE_OLD_FORMAT,
        MISREADS_THE_OLD_FORMAT,
        MIGRATES_ONLY_WHEN_OPENED,
        MIGRATES_ONLY_WHAT_IT_APPLIED
    }

    public static Scores release(int release) {
        return new Scores(release, Fault.NONE);
    }

    @Override
    public String name() {
        return "scores";
    }

    @Override
    public int oldestVersion() {
        return fault == Fault.DROPS_THE_OLD_VERSION ? version : Math.max(1, version - 1);
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return fault == Fault.TRIMS_EARLY ? OptionalInt.of(1) : OptionalInt.empty();
    }

    @Override
    public OwnState open(ShardId shard, Path directory) {
        return new Table(this);
    }

    private static final class Table implements MemoryState {
        private final Scores build;
        private final Map<String, Long> scores = new TreeMap<>();
        private int inForce;
        private long total;
        private long added;

        Table(Scores build) {
            this.build = build;
        }

        private boolean has(Fault fault) {
            return build.fault() == fault;
        }

        @Override
        public void useVersion(int applyVersion) {
            if (inForce == 1 && applyVersion > 1 && !has(Fault.MIGRATES_ONLY_WHEN_OPENED)) {
                total = has(Fault.MIGRATES_ONLY_WHAT_IT_APPLIED) ? added : sum();
            }
            inForce = applyVersion;
        }

        private long sum() {
            return scores.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            if (context.applyVersion() != inForce || inForce < build.oldestVersion() || inForce > build.version()) {
                throw new IllegalStateException(
                        build + " was told version " + inForce + ", and applies " + context.applyVersion());
            }
            String[] words = entry.payload().utf8().split(" ");
            if (words.length == 1
                    && words[0].equals("total")
                    && (inForce >= 2 || has(Fault.TAKES_THE_NEW_COMMAND_EARLY))) {
                return ApplyResult.of(Bytes.utf8(Long.toString(total)));
            }
            if (words.length != 2 || !(words[0].equals("add") || (words[0].equals("double") && inForce >= 3))) {
                return ApplyResult.refusal(has(Fault.REWORDS_A_RESULT) ? "no such command" : "unknown command");
            }
            if (has(Fault.SETS_A_TIMER)) {
                context.timers().schedule(Bytes.utf8(words[1]), entry.timestampMillis() + 1000, entry.payload());
            }
            long points = words[0].equals("add") ? 1 : scores.getOrDefault(words[1], 0L);
            added += points;
            total += inForce >= 2 ? points : 0;
            return ApplyResult.of(
                    Bytes.utf8(scores.merge(words[1], points, Long::sum).toString()));
        }

        @Override
        public Bytes query(Bytes query) {
            String name = query.utf8();
            if (name.equals("?players") && build.version() >= 2) {
                return Bytes.utf8(Integer.toString(scores.size()));
            }
            if (name.startsWith("?") || has(Fault.DROPS_A_QUERY)) {
                throw new IllegalArgumentException("unknown query");
            }
            return Bytes.utf8(scores.getOrDefault(name, 0L) + (has(Fault.REWORDS_AN_ANSWER) ? " points" : ""));
        }

        @Override
        public Optional<Bytes> digest() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            write(new DataOutputStream(bytes), inForce >= 2 || has(Fault.HASHES_THE_NEW_FORMAT_EARLY) ? 2 : 1);
            return has(Fault.HAS_NO_DIGEST) ? Optional.empty() : Optional.of(Bytes.wrap(bytes.toByteArray()));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            write(out, inForce >= 2 || has(Fault.SAVES_THE_NEW_FORMAT_EARLY) ? 2 : 1);
        }

        private void write(DataOutputStream out, int format) throws IOException {
            out.writeByte(format);
            out.writeInt(scores.size());
            for (Map.Entry<String, Long> score : scores.entrySet()) {
                out.writeUTF(score.getKey());
                if (format == 1) {
                    out.writeUTF(score.getValue().toString());
                } else {
                    out.writeLong(score.getValue());
                }
            }
            if (format == 2) {
                out.writeLong(total);
            }
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            int format = in.readByte();
            if (format == 1 ? build.version() > 2 || has(Fault.CANNOT_READ_THE_OLD_FORMAT) : build.version() < 2) {
                throw new IOException(build + " cannot read format " + format);
            }
            int radix = has(Fault.MISREADS_THE_OLD_FORMAT) ? 16 : 10;
            for (int left = in.readInt(); left > 0; left--) {
                scores.put(in.readUTF(), format == 1 ? Long.parseLong(in.readUTF(), radix) : in.readLong());
            }
            total = format == 2 ? in.readLong() : 0;
            if (has(Fault.MIGRATES_ONLY_WHEN_OPENED) && inForce >= 2) {
                total = sum();
            }
        }
    }
}
