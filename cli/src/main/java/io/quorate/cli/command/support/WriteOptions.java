package io.quorate.cli.command.support;

import io.quorate.cli.setting.Keywords;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvReceipt;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.wal.log.WriteConcern;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** When a write is answered. A mixin. */
public final class WriteOptions {
    @Option(
            names = "--concern",
            paramLabel = "CONCERN",
            converter = ConcernConverter.class,
            description =
                    "When a write is acknowledged. one: on the leader's disk, and may still be lost; majority: committed;"
                            + " quorum=N, all: committed and on the disks of N or all voters, or exit code 7 if that takes too long."
                            + " Default: majority; on a gossip shard, two replicas, or one if it reaches no other")
    private WriteConcern concern;

    /** Returns the concern for a Raft or Paxos shard. */
    public WriteConcern concern() {
        return concern == null ? WriteConcern.MAJORITY : concern;
    }

    public KvClient apply(KvClient client) {
        return concern == null ? client : client.withConcern(concern);
    }

    /** Applies the concern, if one was given. */
    public MultiMasterClient apply(MultiMasterClient client) {
        return concern == null ? client : client.withConcern(concern);
    }

    /** Prints what became of a write. */
    public static ExitCode print(KvWritten written, Output out) {
        Map<String, Object> json = new LinkedHashMap<>();
        Set<String> missing = new TreeSet<>(written.missing());
        json.put("lsn", written.lsn().map(lsn -> (Object) lsn.value()).orElse(null));
        written.version().ifPresent(version -> json.put("version", version));
        json.put("missing", missing);
        String place = written.lsn().map(lsn -> "lsn " + lsn).orElse("on the leader's disk, may still be lost");
        if (written.receipt().isPresent()) {
            KvReceipt receipt = written.receipt().get();
            json.put("replica", receipt.replica().value());
            json.put("concern", text(receipt.concern()));
            json.put("token", receipt.token().toString());
            place = "on " + receipt.replica() + ", concern " + text(receipt.concern()) + ", token " + receipt.token();
        }
        out.print(json, missing.isEmpty() ? place : place + ", committed, but not yet on " + missing);
        return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }

    private static String text(WriteConcern concern) {
        if (concern instanceof WriteConcern.Quorum quorum) {
            return "quorum=" + quorum.n();
        }
        return concern.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** Reads {@code one}, {@code majority}, {@code all}, {@code quorum=2}. */
    static final class ConcernConverter implements ITypeConverter<WriteConcern> {
        @Override
        public WriteConcern convert(String text) {
            String word = Keywords.normalize(text);
            if (word.startsWith("quorum=")) {
                try {
                    return WriteConcern.quorum(Integer.parseInt(word.substring("quorum=".length())));
                } catch (IllegalArgumentException e) {
                    throw new TypeConversionException("'" + text + "': " + e.getMessage());
                }
            }
            return switch (word) {
                case "one" -> WriteConcern.ONE;
                case "majority" -> WriteConcern.MAJORITY;
                case "all" -> WriteConcern.ALL;
                default -> throw new TypeConversionException("'" + text + "' is none of one, majority, quorum=N, all");
            };
        }
    }
}
