package io.quorate.cli.command.support;

import io.quorate.topology.Consensus;
import io.quorate.wal.merge.ConflictPolicy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The conflict policy of a new multi-master shard. A mixin. */
public final class ConflictOptions {
    @Option(
            names = "--conflicts",
            paramLabel = "POLICY",
            converter = Rule.class,
            description =
                    "What a gossip shard does with concurrent puts: lww (the last writer wins), siblings (keeps them all) or"
                            + " merge:NAME (your merge function). Default: siblings")
    private String rule;

    @Option(
            names = "--max-siblings",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "A gossip shard refuses a put that would leave more values than this. Default: 100 values")
    private Integer maxSiblings;

    @Option(
            names = "--max-drift",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "How far the clock of a gossip replica may be ahead of the others. Default: 1m")
    private Duration maxDrift;

    /**
     * Returns an engine with the options that were given.
     *
     * @throws CommandFailure if the engine has a leader, or a value is out of range
     */
    public Consensus apply(Consensus engine) {
        Map<String, String> options = new TreeMap<>(engine.options());
        Optional.ofNullable(rule).ifPresent(given -> options.put(ConflictPolicy.CONFLICTS, given));
        Optional.ofNullable(maxSiblings).ifPresent(given -> options.put(ConflictPolicy.MAX_SIBLINGS, given.toString()));
        Optional.ofNullable(maxDrift)
                .ifPresent(given -> options.put(ConflictPolicy.MAX_DRIFT_MS, Long.toString(given.toMillis())));
        if (!engine.isMultiMaster()) {
            if (!options.equals(engine.options())) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--conflicts, --max-siblings and --max-drift need --consensus gossip");
            }
            return engine;
        }
        try {
            ConflictPolicy.of(options);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
        return new Consensus(engine.engine(), options);
    }

    /** Checks the name of a policy. */
    static final class Rule implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                ConflictPolicy.of(Map.of(ConflictPolicy.CONFLICTS, text));
                return text;
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
