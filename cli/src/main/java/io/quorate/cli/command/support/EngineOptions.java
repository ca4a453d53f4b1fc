package io.quorate.cli.command.support;

import io.quorate.topology.Consensus;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The consensus engine of a new shard. A mixin. */
public final class EngineOptions {
    /** The description of {@code --coding}. */
    public static final String CODING_HELP =
            "Erasure-codes large entries into K data shares, if the engine can; Raft cannot. Default: full copies.";

    @Option(
            names = "--consensus",
            paramLabel = "NAME",
            defaultValue = "raft",
            converter = Name.class,
            description = "The replication engine: raft, paxos or gossip. Default: ${DEFAULT-VALUE}")
    private Consensus engine;

    @Option(names = "--coding", paramLabel = "K", converter = Converters.Count.class, description = CODING_HELP)
    private Integer coding;

    /** @throws CommandFailure if Raft is given an option */
    public Consensus consensus() {
        return coding == null ? engine : coded(engine, coding);
    }

    /**
     * Returns an engine with the option {@code --coding}.
     *
     * @throws CommandFailure if the engine is Raft
     */
    public static Consensus coded(Consensus engine, int dataShares) {
        try {
            return engine.with(Consensus.CODING, Integer.toString(dataShares)).checked();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--coding: " + e.getMessage() + " with --consensus", e);
        }
    }

    /** Reads the name of an engine. */
    public static final class Name implements ITypeConverter<Consensus> {
        @Override
        public Consensus convert(String text) {
            try {
                return Consensus.of(text.toLowerCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
