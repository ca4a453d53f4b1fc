package io.quorate.cli.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes one snapshot of the build on the class path; write-snapshots.sh starts it. */
final class WriteSnapshot {
    private WriteSnapshot() {}

    /**
     * Takes the file to write, the build's launcher and an empty directory. If the file exists, only the lines that this run confirms
     * stay in it, so repeated runs remove what depends on timing.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        // Awaitility replaces the default handler by one that prints nothing.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> failure.printStackTrace(System.err));
        Path file = Path.of(args[0]);
        Path directory = Path.of(args[2]);
        Snapshot snapshot = switch (file.getFileName().toString()) {
            case "commands.txt" -> DeclaredInterface.take(Path.of(args[1]), directory);
            case "openapi.txt" -> OpenApiFacts.take();
            case "answers.txt" -> ClusterScenario.take(directory);
            case "operations.txt" -> OperationsScenario.take(directory);
            case "maintenance.txt" -> MaintenanceScenario.take(directory);
            case "level-ten.txt" -> LevelTenScenario.take(directory);
            case "benchmarks.txt" -> ProcessScenario.take(directory);
            default -> throw new IllegalArgumentException("no snapshot is named " + file.getFileName());
        };
        List<String> lines = new ArrayList<>(snapshot.lines());
        if (Files.exists(file)) {
            lines.retainAll(Files.readAllLines(file));
        }
        Files.write(file, lines);
    }
}
