package io.quorate.cli.command.support;

import io.quorate.cli.node.DurationText;
import io.quorate.cli.setting.Keywords;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How fresh a read must be, and who serves it. A mixin. */
public final class ReadOptions {
    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            converter = ConsistencyConverter.class,
            description =
                    "linearizable: all that was acknowledged before; bounded=2s: at most that old; session=LSN: at least up to "
                            + "that entry; after=VERSION: that write, or an error if it was lost; eventual: some earlier state. Default: linearizable; eventual on a gossip shard")
    private ReadConsistency consistency;

    @Option(
            names = "--read-from",
            paramLabel = "REPLICA",
            defaultValue = "primary",
            converter = PreferenceConverter.class,
            description =
                    "primary, primary-preferred, secondary, secondary-preferred or nearest. Default: ${DEFAULT-VALUE}")
    private ReadPreference preference;

    public ReadConsistency consistency() {
        return consistency == null ? ReadConsistency.LINEARIZABLE : consistency;
    }

    public ReadPreference preference() {
        return preference;
    }

    public KvClient apply(KvClient client) {
        return client.withConsistency(consistency()).withPreference(preference);
    }

    /** @throws CommandFailure if the consistency needs a total order */
    public MultiMasterClient apply(MultiMasterClient client) {
        if (consistency != null && !consistency.equals(ReadConsistency.EVENTUAL)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "linearizable, bounded and session=LSN reads need a total order, which a gossip shard does not have;"
                            + " use --token to read your own writes, or a Raft shard");
        }
        return client.withPreference(preference);
    }

    /** Reads {@code linearizable}, {@code eventual}, {@code bounded=500ms}, {@code session=42}. */
    static final class ConsistencyConverter implements ITypeConverter<ReadConsistency> {
        @Override
        public ReadConsistency convert(String text) {
            String word = Keywords.normalize(text);
            try {
                if (word.startsWith("bounded=")) {
                    Duration bound = DurationText.parse(text.substring(text.indexOf('=') + 1));
                    return new ReadConsistency.BoundedStaleness(bound);
                }
                if (word.startsWith("after=")) {
                    return new ReadConsistency.After(Long.parseLong(word.substring("after=".length())));
                }
                if (word.startsWith("session=")) {
                    return new ReadConsistency.Session(new Lsn(Long.parseLong(word.substring("session=".length()))));
                }
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("'" + text + "': " + e.getMessage());
            }
            return switch (word) {
                case "linearizable" -> ReadConsistency.LINEARIZABLE;
                case "eventual" -> ReadConsistency.EVENTUAL;
                default ->
                    throw new TypeConversionException("'" + text
                            + "' is none of linearizable, bounded=TIME, session=LSN, after=VERSION, eventual");
            };
        }
    }

    /** Reads {@code secondary-preferred} and the like. */
    static final class PreferenceConverter implements ITypeConverter<ReadPreference> {
        @Override
        public ReadPreference convert(String text) {
            for (ReadPreference preference : ReadPreference.values()) {
                if (Keywords.normalize(preference.name()).equals(Keywords.normalize(text))) {
                    return preference;
                }
            }
            throw new TypeConversionException(
                    "'" + text + "' is none of primary, primary-preferred, secondary, secondary-preferred, nearest");
        }
    }
}
