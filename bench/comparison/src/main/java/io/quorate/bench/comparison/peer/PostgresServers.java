package io.quorate.bench.comparison.peer;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A PostgreSQL primary and two standbys on loopback, with a random password. One thread uses it, and its processes end with that thread. */
public final class PostgresServers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String SETTINGS = """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            max_connections = 300
            max_wal_size = 8GB
            checkpoint_timeout = 1h
            dynamic_shared_memory_type = mmap
            """;

    private final PostgresInstall install;
    private final ProcessCluster processes;
    private final List<Integer> ports;
    private final List<ChildProcess> servers = new ArrayList<>();

    /** Takes ownership of the processes. */
    public PostgresServers(PostgresInstall install, ProcessCluster processes) throws IOException {
        this.install = install;
        this.processes = processes;
        this.ports = FreePorts.pick(3);
    }

    /** Returns the primary's data directory. */
    public Path primary() {
        return processes.directory().resolve("n1");
    }

    public void startPrimary(long bufferBytes) throws IOException, InterruptedException {
        PostgresInstall.own(processes.directory());
        String password = UUID.randomUUID().toString();
        write("password", password);
        write("pgpass", "*:*:*:*:" + password);
        // With SCRAM, connecting 256 clients would take seconds of each window.
        run("initdb", "--pgdata=n1", "--username=postgres", "--auth=md5", "--pwfile=password", "--data-checksums");
        Files.writeString(
                primary().resolve("postgresql.conf"),
                SETTINGS + "shared_buffers = " + (bufferBytes >> 20) + "MB\n",
                StandardOpenOption.APPEND);
        startServer("n1", "ready to accept connections");
    }

    /** Copies the primary twice, and returns once one of the copies must sync each commit. */
    public void startStandbys() throws IOException, InterruptedException {
        sql("alter system set synchronous_standby_names = 'ANY 1 (n2, n3)'", "select pg_reload_conf()");
        for (String name : List.of("n2", "n3")) {
            run("pg_basebackup", "--pgdata=" + name, "--write-recovery-conf", "--checkpoint=fast");
            startServer(name, "started streaming WAL");
        }
        sql("set statement_timeout = " + TIMEOUT.toMillis(), """
                do $$ begin
                    while (select count(*) from pg_stat_replication where sync_state = 'quorum') < 2 loop
                        perform pg_sleep(0.1), pg_stat_clear_snapshot();
                    end loop;
                end $$""");
    }

    /** Writes a file that only the servers' user can read into the working directory of {@link #run}. */
    public void write(String name, String content) throws IOException {
        Path file = Files.createFile(
                processes.directory().resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        PostgresInstall.own(Files.writeString(file, content + "\n"));
    }

    /** Runs statements on the primary, and returns their rows. */
    public String sql(String... statements) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"));
        List.of(statements).forEach(statement -> arguments.add("--command=" + statement));
        return run("psql", arguments.toArray(String[]::new));
    }

    /** Runs a program of PostgreSQL against the primary, and returns its output. It fails if a server ends, because a commit might then wait forever. */
    public String run(String program, String... arguments) throws IOException, InterruptedException {
        ChildProcess tool = start(program, program, arguments);
        CompletableFuture.anyOf(Stream.concat(Stream.of(tool), servers.stream())
                        .map(ChildProcess::onExit)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        for (ChildProcess server : servers) {
            if (!server.isAlive()) {
                throw new IOException("the server " + server + " has ended: "
                        + server.output().strip());
            }
        }
        if (tool.exitStatus().orElseThrow() != 0) {
            throw new IOException(program + " failed: " + tool.output().strip());
        }
        return tool.output().strip();
    }

    private void startServer(String name, String ready) throws IOException, InterruptedException {
        ChildProcess server =
                start(name, "postgres", "-D", name, "--port=" + ports.get(servers.size()), "--cluster_name=" + name);
        servers.add(server);
        server.awaitLine(ready, TIMEOUT);
    }

    private ChildProcess start(String name, String program, String... arguments) throws IOException {
        Path directory = processes.directory();
        List<String> variables = List.of(
                "PGHOST=127.0.0.1",
                "PGPORT=" + ports.get(0),
                "PGUSER=postgres",
                "PGPASSFILE=" + directory.resolve("pgpass"));
        return processes.start(new ProcessSpec.External(
                name, install.command(directory, variables, program, arguments), Map.of(), processes.logOf(name)));
    }

    /** SIGQUIT makes a server end its children at once and release its shared memory, which SIGKILL would not. */
    @Override
    public void close() throws IOException {
        try (processes) {
            for (ChildProcess server : servers) {
                if (server.isAlive()) {
                    new ProcessBuilder("sh", "-c", "kill -QUIT " + server.pid()).start();
                    server.onExit()
                            .completeOnTimeout(0, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join();
                }
            }
        }
    }
}
