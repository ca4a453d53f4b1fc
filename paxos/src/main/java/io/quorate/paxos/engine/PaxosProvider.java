package io.quorate.paxos.engine;

import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** The engine {@code paxos}. Its one option, {@code coding}, is the number of data shares into which a large entry is split. */
public final class PaxosProvider implements EngineProvider {
    private static final String CODING = "coding";

    @Override
    public String name() {
        return "paxos";
    }

    @Override
    public void check(ShardDescriptor shard) {
        MemberSet first = new MemberSet(1, shard.peers());
        settings(shard, Duration.ofSeconds(1), Duration.ofSeconds(1)).checkCoding(first.voters());
    }

    @Override
    public ConsensusEngine start(EngineContext node) throws IOException {
        return PaxosEngine.start(node);
    }

    /** @throws IllegalArgumentException if an option is unknown or invalid */
    static PaxosSettings settings(ShardDescriptor shard, Duration electionTimeout, Duration pace) {
        Map<String, String> options = shard.consensus().options();
        for (String option : options.keySet()) {
            if (!option.equals(CODING)) {
                throw new IllegalArgumentException(
                        "the Paxos engine has no option '" + option + "'; its only option is '" + CODING + "'");
            }
        }
        PaxosSettings settings = PaxosSettings.of(electionTimeout.toMillis(), pace.toMillis());
        String coding = options.get(CODING);
        if (coding == null) {
            return settings;
        }
        if (!coding.matches("[0-9]{1,4}") || Integer.parseInt(coding) < 2) {
            throw new IllegalArgumentException(
                    "coding is '" + coding + "', but must be a number of data shares, at least 2");
        }
        return settings.withCoding(Integer.parseInt(coding), settings.codingThresholdBytes());
    }
}
