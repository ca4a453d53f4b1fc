package io.quorate.bench.command;

import io.quorate.bench.workload.GeneratedLoad;
import io.quorate.bench.workload.LedgerGenerator;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.cli.setting.PathText;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options that choose an application and a generator of its commands. A mixin; close it to release the user's jar. */
final class BenchWorkload implements Closeable {
    private static final String LEDGER = "ledger";

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            converter = Converters.Text.class,
            description =
                    "ledger, or the path of a jar or a directory of jars with your WorkloadGenerator and Application."
                            + " Default: puts or gets of kv.")
    private String name;

    @Option(
            names = "--param",
            paramLabel = "KEY=VALUE",
            description =
                    "A parameter of the workload; may be repeated. Default: for the ledger, size=64MiB, distribution=uniform (or zipfian) and hints=true.")
    private Map<String, String> parameters = Map.of();

    private Optional<ApplicationJars> opened = Optional.empty();

    /** @throws IllegalArgumentException if the jar is unusable */
    Optional<GeneratedLoad> load() {
        if (name == null) {
            return Optional.empty();
        }
        if (name.equalsIgnoreCase(LEDGER)) {
            return Optional.of(new GeneratedLoad(LEDGER, LedgerGenerator::new, parameters, Optional.empty()));
        }
        Path source = PathText.ofProcess().parse(name);
        try {
            ApplicationJars jars = ApplicationJars.load(List.of(), ApplicationCatalog.of(List.of()));
            opened = Optional.of(jars);
            Supplier<WorkloadGenerator> generator = jars.addWithGenerator(source);
            Optional<Path> forNodes = jars.catalog().names().isEmpty() ? Optional.empty() : Optional.of(source);
            return Optional.of(new GeneratedLoad(name, generator, parameters, forNodes));
        } catch (IOException e) {
            throw new IllegalArgumentException("--workload takes 'ledger' or a jar, but " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        if (opened.isPresent()) {
            opened.get().close();
        }
    }
}
