package io.quorate.bench;

import io.quorate.bench.measure.Alternation;
import io.quorate.bench.measure.Comparison;
import io.quorate.bench.measure.Contender;
import io.quorate.bench.measure.ContenderRun;
import io.quorate.bench.measure.RunResult;
import io.quorate.bench.report.HtmlReport;
import io.quorate.bench.report.JsonReport;
import io.quorate.bench.report.ReportHeader;
import io.quorate.bench.report.TextReport;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.bench.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs a benchmark as its options say. */
public final class Benchmark {
    private final BenchOptions options;
    private final Consumer<String> progress;

    /** Progress is given line by line, on the thread that runs the benchmark. */
    public Benchmark(BenchOptions options, Consumer<String> progress) {
        this.options = options;
        this.progress = progress;
    }

    /** What was measured, and the same as text, JSON and HTML. */
    public record Outcome(Comparison comparison, ReportHeader header) {
        public String text() {
            return TextReport.of(comparison, header);
        }

        public String json() {
            return JsonReport.of(comparison, header).toString();
        }

        public String html() {
            return HtmlReport.of(comparison, header);
        }
    }

    /**
     * Measures everything, and leaves nothing running.
     *
     * @throws IOException when a server cannot be started
     */
    public Outcome run() throws IOException, InterruptedException {
        ReportHeader header = header();
        return new Outcome(Comparison.of(measure()), header);
    }

    private List<RunResult> measure() throws IOException, InterruptedException {
        List<Contender> contenders = options.contenders();
        int total = contenders.size() * options.rounds();
        int[] number = {0};
        return Alternation.run(contenders, options.rounds(), (contender, round) -> {
            String name = contender.system().name();
            ProgressLines lines =
                    new ProgressLines("[" + ++number[0] + "/" + total + "] " + name + " " + round, contender, progress);
            lines.starting(contender.system().isLocal());
            ContenderRun run = new ContenderRun(options.plan(), lines);
            // The process id keeps two benchmarks in one directory apart.
            String files = "bench-" + name + "-" + round + "-"
                    + ProcessHandle.current().pid();
            LaunchSettings settings = new LaunchSettings(
                    options.directory().resolve(files), options.keepFiles(), options.serverJvmArgs());
            RunResult result = run.run(contender, round, settings);
            lines.ended(result);
            return result;
        });
    }

    /** Describes the file system of a directory. */
    public static String storage(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        boolean inMemory = store.type().equals("tmpfs") || store.type().equals("ramfs");
        return "data on " + store.type() + (inMemory ? ", IN MEMORY: fsync costs nothing here" : "");
    }

    /** Describes this machine and JVM. */
    public static String machine() {
        return System.getProperty("os.name") + " " + System.getProperty("os.version") + ", "
                + Runtime.getRuntime().availableProcessors() + " cores, Java " + System.getProperty("java.version");
    }

    private ReportHeader header() throws IOException {
        Map<String, String> descriptions = new TreeMap<>();
        Map<String, Map<String, String>> settings = new TreeMap<>();
        for (Contender contender : options.contenders()) {
            SystemUnderTest system = contender.system();
            descriptions.put(system.name(), system.description());
            settings.put(system.name(), system.settings());
        }
        String storage = options.subject().isLocal()
                ? storage(options.directory())
                : "this is the client's machine, and the data is on the cluster";
        return new ReportHeader(Instant.now(), machine(), storage, descriptions, settings);
    }
}
