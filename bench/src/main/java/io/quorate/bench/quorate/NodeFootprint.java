package io.quorate.bench.quorate;

import io.quorate.bench.measure.ProcessCpu;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What one node process uses.
 *
 * @param cores CPU seconds per second
 * @param compilerCores the part of that which the JIT compilers used; they go on for minutes after a start
 * @param liveHeapBytes the objects that survive a full collection
 * @param residentBytes all memory of the process, before that collection
 */
public record NodeFootprint(
        String node,
        double cores,
        double compilerCores,
        long liveHeapBytes,
        long residentBytes,
        long threads,
        long openFiles) {
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("^Total +\\d+ +(\\d+)$", Pattern.MULTILINE);
    private static final long JCMD_SECONDS = 60;

    /** Measures a JVM on this machine, which pauses for a full collection. This needs {@code /proc} and the JDK's {@code jcmd}. */
    static NodeFootprint of(long pid, ProcessCpu cpu) throws IOException, InterruptedException {
        long threads = countThreads(pid);
        long openFiles = countInProc(pid, "fd");
        return new NodeFootprint(
                cpu.name(),
                cpu.cores(),
                cpu.compilerCores(),
                measureHeap(pid),
                cpu.residentBytes().orElse(0),
                threads,
                openFiles);
    }

    double coresWithoutJit() {
        return Math.max(0, cores - compilerCores);
    }

    /** Counts the threads of any process on this machine. */
    public static long countThreads(long pid) throws IOException {
        return countInProc(pid, "task");
    }

    private static long countInProc(long pid, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
            return entries.count();
        }
    }

    private static long measureHeap(long pid) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process process = new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        process.onExit().orTimeout(JCMD_SECONDS, TimeUnit.SECONDS).exceptionally(late -> process.destroyForcibly());
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = HISTOGRAM_TOTAL.matcher(output);
        if (process.waitFor() != 0 || !total.find()) {
            throw new IOException(jcmd + " did not report the heap of process " + pid + ": "
                    + String.join(" ", output.lines().limit(2).toList()));
        }
        return Long.parseLong(total.group(1));
    }
}
