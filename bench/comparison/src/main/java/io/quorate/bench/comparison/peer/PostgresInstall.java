package io.quorate.bench.comparison.peer;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory with PostgreSQL's programs. They refuse to run as root, so root runs them as the user nobody. */
public record PostgresInstall(Path bin) {
    private static final List<String> PROGRAMS = List.of("postgres", "initdb", "psql", "pg_basebackup", "pgbench");
    private static final int NOBODY = 65534;

    /** Looks in the given directory, or else on the PATH and then in Debian's directories, newest first. */
    public static Optional<PostgresInstall> find(Optional<Path> given) {
        Stream<Path> path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(Path::of);
        Stream<Path> debian = Stream.ofNullable(new File("/usr/lib/postgresql").list())
                .flatMap(Stream::of)
                .sorted(Comparator.reverseOrder())
                .map(version -> Path.of("/usr/lib/postgresql", version, "bin"));
        return given.map(Stream::of)
                .orElse(Stream.concat(path, debian))
                .filter(bin -> PROGRAMS.stream().allMatch(program -> Files.isExecutable(bin.resolve(program))))
                .map(bin -> new PostgresInstall(bin.toAbsolutePath()))
                .findFirst();
    }

    /**
     * Returns the server's version.
     *
     * @throws IOException if the server's user cannot run it, or cannot enter the directory
     */
    public String versionIn(Path directory) throws IOException, InterruptedException {
        Process probe = new ProcessBuilder(command(directory, List.of(), "postgres", "--version"))
                .redirectErrorStream(true)
                .start();
        String output = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (probe.waitFor() != 0) {
            throw new IOException("PostgreSQL cannot run (" + output + ")"
                    + (isRoot() ? "; it runs as the user nobody, who must be able to reach --dir and " + bin : ""));
        }
        return output.split(" ")[2];
    }

    /** Lets the server's user write to a directory. */
    static void own(Path directory) throws IOException {
        if (isRoot()) {
            Files.setAttribute(directory, "unix:uid", NOBODY);
        }
    }

    /** The program ends when the calling thread does. It gets only these variables, so that a user's PGHOST cannot lead it to another server. */
    List<String> command(Path directory, List<String> variables, String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=QUIT"));
        if (isRoot()) {
            command.addAll(List.of("--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.addAll(List.of("env", "--ignore-environment", "--chdir=" + directory));
        command.addAll(variables);
        command.add(bin.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
