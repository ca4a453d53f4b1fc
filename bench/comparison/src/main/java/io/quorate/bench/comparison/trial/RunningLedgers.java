package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PostgresInstall;
import io.quorate.bench.comparison.peer.PostgresServers;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Owns the systems' servers, so that a filled and warm ledger can serve one comparison after another. One thread uses it. */
public final class RunningLedgers implements AutoCloseable {
    private final Starter starter;
    private final Consumer<String> progress;
    private final Map<ComparedSystem, LedgerSystem> running = new EnumMap<>(ComparedSystem.class);

    interface Starter {
        LedgerSystem start(ComparedSystem system, Consumer<String> progress) throws IOException, InterruptedException;
    }

    RunningLedgers(Starter starter, Consumer<String> progress) {
        this.starter = starter;
        this.progress = progress;
    }

    /**
     * Starts nothing until a comparison needs it.
     *
     * @param postgres must be present if a comparison includes PostgreSQL
     */
    public static RunningLedgers of(
            LedgerPlan plan,
            Optional<PostgresInstall> postgres,
            Function<ComparedSystem, ProcessCluster> processes,
            Consumer<String> progress) {
        return new RunningLedgers(
                (system, lines) -> system == ComparedSystem.POSTGRESQL
                        ? new PostgresLedger(
                                new PostgresServers(postgres.orElseThrow(), processes.apply(system)), plan, lines)
                        : new LedgerServers(system, plan, processes.apply(system), lines),
                progress);
    }

    /** Returns the system, and starts it unless it runs. */
    LedgerSystem start(ComparedSystem system) throws IOException, InterruptedException {
        if (!running.containsKey(system)) {
            running.put(system, starter.start(system, line -> note(system + ": " + line)));
        }
        return running.get(system);
    }

    void stop(ComparedSystem system) {
        Optional.ofNullable(running.remove(system)).ifPresent(LedgerSystem::close);
    }

    void stopAllBut(List<ComparedSystem> kept) {
        List.copyOf(running.keySet()).stream()
                .filter(system -> !kept.contains(system))
                .forEach(this::stop);
    }

    void note(String line) {
        progress.accept(line);
    }

    @Override
    public void close() {
        stopAllBut(List.of());
    }
}
