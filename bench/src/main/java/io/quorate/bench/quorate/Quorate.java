package io.quorate.bench.quorate;

import io.quorate.bench.system.LaunchSettings;
import io.quorate.bench.system.RunningSystem;
import io.quorate.bench.system.SystemUnderTest;
import io.quorate.bench.workload.GeneratedLoad;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Quorate under puts and gets of the key-value machine, or under a generated load. */
public final class Quorate implements SystemUnderTest {
    static final int SERVERS = 3;

    private final QuorateSetup setup;
    private final Consensus consensus;
    private final Deployment deployment;
    private final Optional<GeneratedLoad> load;

    /** With Raft. */
    public Quorate(QuorateSetup setup) {
        this(setup, Consensus.RAFT, LocalDeployment.DEFAULT, Optional.empty());
    }

    public Quorate(QuorateSetup setup, Consensus consensus, Deployment deployment, Optional<GeneratedLoad> load) {
        this.setup = setup;
        this.consensus = consensus;
        this.deployment = deployment;
        this.load = load;
    }

    /** Returns the application that a load needs. */
    public static String application(Optional<GeneratedLoad> load) {
        return load.map(generated -> generated.generator().application()).orElse(KvApplication.NAME);
    }

    @Override
    public String name() {
        return consensus.equals(Consensus.RAFT) ? "quorate" : "quorate-" + consensus.engine();
    }

    @Override
    public String description() {
        String how = settings().equals(QuorateSetup.DEFAULT.byName())
                ? "product defaults"
                : settings().entrySet().stream()
                        .map(setting -> setting.getKey() + " " + setting.getValue())
                        .collect(Collectors.joining(", "));
        return "Quorate, " + how
                + (load.isPresent()
                        ? ""
                        : ", key-value machine applying to RocksDB, 1,000,000 keys (100,000 for reads)");
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>(setup.byName());
        if (!consensus.equals(Consensus.RAFT)) {
            settings.put("consensus", consensus.engine());
            settings.putAll(consensus.options());
        }
        if (consensus.isMultiMaster()) {
            settings.put("consistency", "eventual");
            settings.put("concern", "one");
            settings.put("writers", "spread over all replicas");
        }
        if (!isLocal()) {
            settings.remove("preset");
        }
        settings.putAll(deployment.settings());
        load.ifPresent(generated -> settings.putAll(generated.settings()));
        return settings;
    }

    @Override
    public RunningSystem start(LaunchSettings settings) throws IOException, InterruptedException {
        Optional<WorkloadGenerator> generator = load.map(GeneratedLoad::generator);
        Deployment.Shards shards = deployment.open(settings, setup, consensus, application(load));
        return new RunningQuorate(shards, setup, consensus.isMultiMaster(), generator);
    }

    @Override
    public boolean isLocal() {
        return deployment.isLocal();
    }
}
