package io.quorate.topology;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The engine that replicates a shard, with the options that the shard was created with. Neither changes afterwards.
 *
 * @param engine the engine's name, for example {@code raft}
 * @param options settings that only the engine interprets, sorted by name
 */
@Stable
public record Consensus(String engine, Map<String, String> options) {
    /** The default, and the engine of every shard that does not name one. */
    public static final Consensus RAFT = of("raft");

    /** The engine in which every replica takes writes, and all converge afterwards. It keeps concurrent writes as siblings by default. */
    public static final Consensus GOSSIP = of("gossip");

    /** The option that gives the number of data shares into which an engine with erasure coding splits an entry. */
    public static final String CODING = "coding";

    /** The option that gives a gossip shard's conflict rule. A stored shard that lacks it has the rule {@code lww}. */
    private static final String CONFLICTS = "conflicts";

    /** @throws IllegalArgumentException if the name of the engine or of an option is not valid */
    public Consensus {
        Names.check("consensus engine", engine);
        options = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(options)));
        options.keySet().forEach(option -> Names.check("consensus option", option));
    }

    /** Returns an engine without options. */
    public static Consensus of(String engine) {
        return new Consensus(engine, Map.of());
    }

    /** Returns the same engine with one option set. */
    public Consensus with(String option, String value) {
        Map<String, String> all = new TreeMap<>(options);
        all.put(option, value);
        return new Consensus(engine, all);
    }

    /**
     * Checks what can be checked without the engine.
     *
     * @return this instance
     * @throws IllegalArgumentException if this is Raft with options, of which it has none
     */
    public Consensus checked() {
        if (engine.equals(RAFT.engine) && !options.isEmpty()) {
            throw new IllegalArgumentException("consensus engine 'raft' takes no options, but got " + options.keySet()
                    + "; choose an engine that has them");
        }
        return this;
    }

    /** Returns what a new shard stores. Unless it names a conflict rule, a gossip shard gets the one that drops no concurrent write. */
    @Internal
    public Consensus forNewShard() {
        return withRuleIfAbsent("siblings");
    }

    /** Returns an existing shard's engine with its conflict rule named, so that a shard that is created with it has the same rule. */
    @Internal
    public Consensus explicit() {
        return withRuleIfAbsent("lww");
    }

    /** Returns true if a request to create a shard with this engine is met by a shard that exists with that one. */
    @Internal
    public boolean isMetBy(Consensus existing) {
        return equals(existing) || forNewShard().equals(existing.explicit());
    }

    private Consensus withRuleIfAbsent(String rule) {
        return isMultiMaster() && !options.containsKey(CONFLICTS) ? with(CONFLICTS, rule) : this;
    }

    /** Returns true if every replica takes writes, so that the shard has neither a leader nor one order of all entries. */
    public boolean isMultiMaster() {
        return engine.equals(GOSSIP.engine);
    }

    @Override
    public String toString() {
        return options.isEmpty() ? engine : engine + " " + options;
    }
}
