package io.quorate.statemachine.app;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Generates the load with which {@code quorate bench append} and {@code quorate bench read} measure an {@link Application}. A jar names its
 * generator in {@code META-INF/services/io.quorate.statemachine.app.WorkloadGenerator}.
 *
 * <p>Each run constructs a new instance, configures it, fills the shard, measures commands or queries, and checks the state. Network threads
 * call {@link #command} and {@link #query} concurrently, so these must be quick and must not block.
 */
@Stable
public interface WorkloadGenerator {
    /** Returns the {@link Application#name} of the application that takes the commands. */
    String application();

    /**
     * Takes the values of {@code --param KEY=VALUE}, before any other call.
     *
     * @throws IllegalArgumentException for an unknown key or a bad value; its message goes to the user
     */
    default void configure(Map<String, String> parameters) {
        if (!parameters.isEmpty()) {
            throw new IllegalArgumentException("this workload takes no parameters, but got " + parameters.keySet());
        }
    }

    /**
     * Returns the commands that create the initial state. They are not measured, and a refusal fails the run. Only a few are outstanding at
     * once, so a large state fills fastest if each command writes about a megabyte.
     */
    default Stream<Bytes> fill() {
        return Stream.empty();
    }

    /** Returns the next command of {@code bench append}. A command that the application refuses counts as an error. */
    Bytes command(RandomGenerator random);

    /** Returns the next query of {@code bench read}. */
    default Bytes query(RandomGenerator random) {
        throw new UnsupportedOperationException("this workload has no queries; implement WorkloadGenerator.query");
    }

    /**
     * Checks the state after the load has stopped.
     *
     * @param shard answers a linearizable query. Each query has a timeout, so read a large state in pieces
     * @return what was verified, for the user to read, or empty if there is no check
     * @throws IllegalStateException if the state is wrong, which fails the benchmark
     */
    default Optional<String> check(UnaryOperator<Bytes> shard) {
        return Optional.empty();
    }
}
