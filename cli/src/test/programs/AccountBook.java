import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.Codec;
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
import java.util.Optional;

/** A user's application with a state of its own: a list of words. {@code after:MILLIS:WORD} adds one later, and {@code cancel:WORD} undoes that. */
public final class AccountBook implements StatefulApplication {
    @Override
    public String name() {
        return "ledger";
    }

    @Override
    public OwnState open(ShardId shard, Path directory) {
        return new Words();
    }

    private static final class Words implements MemoryState {
        private String words = "";

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return Codec.UTF8.apply(entry, command -> {
                String[] parts = command.split(":");
                switch (parts[0]) {
                    case "refuse" -> {
                        return ApplyResult.refusal("asked to");
                    }
                    case "cancel" -> {
                        return ApplyResult.of(utf8("cancelled " + context.timers().cancel(utf8(parts[1]))));
                    }
                    case "after" ->
                        context.timers()
                                .schedule(utf8(parts[2]), entry.timestampMillis() + Long.parseLong(parts[1]), utf8(parts[2]));
                    default -> words += command + (entry.record().timer().isPresent() ? "(timer);" : ";");
                }
                return ApplyResult.of(utf8(words));
            });
        }

        @Override
        public Bytes query(Bytes query) {
            return utf8(words);
        }

        @Override
        public Optional<Bytes> digest() {
            return Optional.of(utf8(words));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeUTF(words);
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            words = in.readUTF();
        }
    }
}
