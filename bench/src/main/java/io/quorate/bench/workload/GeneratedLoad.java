package io.quorate.bench.workload;

import io.quorate.bench.load.OperationKind;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.topology.ShardDescriptor;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A generator with its parameters.
 *
 * @param name what the user called it
 * @param applicationJar the jar or directory that local nodes must load, if any
 */
public record GeneratedLoad(
        String name,
        Supplier<WorkloadGenerator> constructor,
        Map<String, String> parameters,
        Optional<Path> applicationJar) {
    public GeneratedLoad {
        parameters = Map.copyOf(parameters);
    }

    /** Returns a new, configured generator. */
    public WorkloadGenerator generator() {
        WorkloadGenerator generator = constructor.get();
        generator.configure(parameters);
        return generator;
    }

    /**
     * Generates one request on a spare instance and returns its size, so that a broken generator is found before anything starts.
     *
     * @throws IllegalArgumentException if the generator fails, or refuses its parameters
     */
    public int sampleBytes(OperationKind kind) {
        try {
            WorkloadGenerator sample = generator();
            ShardDescriptor.checkApplicationName(sample.application());
            SplittableRandom random = new SplittableRandom(1);
            return (kind == OperationKind.APPEND ? sample.command(random) : sample.query(random)).length();
        } catch (RuntimeException | LinkageError | AssertionError e) {
            throw new IllegalArgumentException("--workload " + name + ": " + ApplicationJars.explain(e), e);
        }
    }

    /** Returns the name and the parameters, for the report. */
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>(Map.of("workload", name));
        new TreeMap<>(parameters).forEach((key, value) -> settings.put("param." + key, value));
        return settings;
    }
}
