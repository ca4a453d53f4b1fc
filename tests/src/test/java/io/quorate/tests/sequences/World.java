package io.quorate.tests.sequences;

import io.quorate.statemachine.store.identity.DataDirectoryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All that one sequence acts on: a main site, a site for standbys, a site for the arbiter, and the writers. One thread owns it. */
final class World implements AutoCloseable {
    static final List<String> SHARD_NAMES = List.of("s", "t", "u");

    /** Includes the halves of splits. */
    static final List<String> ALL_NAMES = List.of("s", "t", "u", "sa", "sb", "ta", "tb", "ua", "ub");

    static final Path REPORTS = Path.of("target", "sequences");

    final WriteLedger ledger = new WriteLedger();
    final Writers writers = new Writers(ledger);
    final CommandKiller killer = new CommandKiller();
    final Site main;
    final Site remote;
    final Site arbiter;
    /** The machines that the current step has started; a thawed one is not among them. */
    final Set<Machine> justStarted = new HashSet<>();

    /** The names that no shard may have again. */
    final Set<String> splitNames = new HashSet<>();

    /** The names of all striped files that were ever written. */
    final Set<String> fileNames = new HashSet<>();

    /** Its shards are not among {@link #shards}, because the writers' keys do not go to them. */
    Optional<Bank> bank = Optional.empty();

    private final Path directory = Disk.scratch();
    private final Map<String, Shard> shards = new TreeMap<>();
    private final PrintWriter trace;
    private int files;
    private int failedCommands;

    World(String name) {
        main = new Site("a", 7, "-" + name, directory);
        remote = new Site("b", 2, "-" + name, directory);
        arbiter = new Site("c", 1, "-" + name, directory);
        trace = Disk.call(() -> new PrintWriter(
                Files.newBufferedWriter(Files.createDirectories(REPORTS).resolve(name + ".txt")), true));
    }

    void trace(String text) {
        trace.println(Instant.now().truncatedTo(ChronoUnit.MILLIS).toString().substring(11) + " "
                + text.replace("\n", "\n      "));
    }

    Stream<Site> sites() {
        return Stream.of(main, remote, arbiter).filter(Site::exists);
    }

    Stream<Machine> machines() {
        return Stream.of(main, remote, arbiter).flatMap(site -> site.machines.stream());
    }

    Machine machine(String label) {
        return machines()
                .filter(machine -> machine.label.equals(label))
                .findFirst()
                .orElseThrow();
    }

    List<Machine> machines(String labels) {
        return Stream.of(labels.split(",")).map(this::machine).toList();
    }

    Site siteOf(Machine machine) {
        return Stream.of(main, remote, arbiter)
                .filter(site -> site.machines.contains(machine))
                .findFirst()
                .orElseThrow();
    }

    Stream<Shard> shards() {
        return List.copyOf(shards.values()).stream();
    }

    /** Returns the shard that a step's first argument names. */
    Shard shard(OperatorStep step) {
        return shards.get(step.argument(0));
    }

    /** Returns the site at which the shard has, or would have, its standby. */
    Site secondary(Shard shard) {
        return shard.primary == main ? remote : main;
    }

    Shard created(String name, String application) {
        Shard shard = new Shard(name, main);
        shard.application = application;
        shards.put(name, shard);
        return shard;
    }

    /** The operator has chosen to remove the shard, and so has given up its writes. */
    void removed(Shard shard) {
        forget(shard);
        ledger.release(write -> write.shard().equals(shard.name));
    }

    /** The shard is gone, but its writes are still owed. */
    void forget(Shard shard) {
        shards.remove(shard.name);
        ledger.unfence(shard.name);
        writers.pause();
    }

    Path newPath(String kind) {
        return directory.resolve(kind + "-" + ++files);
    }

    /** Runs a command. Machines among the arguments, alone or in lists, stand for their node names. */
    Reply run(Site site, String format, Object... arguments) {
        String line = format.formatted(Stream.of(arguments).map(World::word).toArray());
        line += (line.contains("--timeout") ? "" : " --timeout 20s")
                + (line.contains("--server") ? "" : " --server " + site.seeds());
        Reply reply = killer.run(line);
        trace("  " + site + "$ " + line + " => " + reply.code() + "\n" + reply.text());
        failedCommands += reply.ok() ? 0 : 1;
        return reply;
    }

    StatusFinding.Status status(Site site) {
        StatusFinding.Status status = StatusFinding.Status.ask(site);
        trace("  " + site + "$ status => " + (status.healthy() ? "healthy" : "not healthy")
                + status.findings().stream().map(finding -> "\n" + finding).collect(Collectors.joining()));
        return status;
    }

    int failedCommands() {
        return failedCommands;
    }

    private static String word(Object argument) {
        if (argument instanceof List<?> list) {
            return list.stream().map(World::word).collect(Collectors.joining(","));
        }
        return argument instanceof Machine machine ? machine.name : argument.toString();
    }

    void init(Site site, int nodes, int voters) {
        startSite(site, site.machines.subList(0, nodes));
        run(site, "init --voters %s --timeout 2m", voters);
        awaitSite(site, Site.META);
    }

    void startSite(Site site, List<Machine> first) {
        for (Machine machine : first) {
            start(machine);
            site.firstSeeds.add(machine.address());
        }
    }

    /** Waits until a new cluster serves a shard. */
    void awaitSite(Site site, String shard) {
        if (!Waiting.until(Waiting.LIMIT, () -> site.refresh() && site.serves(shard))) {
            throw new IllegalStateException("site " + site + " has formed no cluster that serves " + shard);
        }
        site.cluster = site.leader(shard).map(Machine::cluster);
        writers.add(site.label, site, site.firstSeeds.toArray(String[]::new));
    }

    /** Starts or thaws a node unless it is up. A node that refuses to start stays down. */
    void start(Machine machine) {
        if (machine.isUp()) {
            return;
        }
        if (!machine.isFrozen()) {
            justStarted.add(machine);
        }
        try {
            machine.start();
            machine.refusesToStart = false;
            writers.add(machine.label, siteOf(machine), machine.address());
        } catch (IOException | DataDirectoryException refused) {
            machine.refusesToStart = true;
            trace("  " + machine + " refuses to start: " + refused.getMessage());
        }
    }

    void stop(Machine machine) {
        writers.remove(machine.label);
        machine.noteKeys();
        machine.stop();
    }

    void stopInOrder(Machine machine) {
        writers.remove(machine.label);
        machine.noteKeys();
        machine.stopInOrder();
    }

    /** Waits for the elections that are possible, and updates the model and the writers' targets. */
    void settle() {
        sites().forEach(site -> Waiting.until(Waiting.BRIEFLY, site::refresh));
        sites().filter(Site::mayElect)
                .forEach(site -> Waiting.until(Duration.ofSeconds(2), () -> site.refresh() && !site.mayElect()));
        // A client that finds no leader costs more CPU time than all nodes, so writes go only where a replica might
        // take them.
        Map<String, List<String>> targets = new HashMap<>();
        sites().forEach(site -> {
            List<String> names = shards.keySet().stream().filter(site::has).toList();
            site.up()
                    .forEach(machine -> targets.put(
                            machine.label,
                            names.stream().filter(machine::claimsWrites).toList()));
            targets.put(
                    site.label,
                    names.stream()
                            .filter(name -> site.up().anyMatch(machine -> machine.claimsWrites(name)))
                            .toList());
        });
        writers.aimAt(targets);
    }

    @Override
    public void close() {
        try (trace) {
            bank.ifPresent(Bank::close);
            killer.close();
            writers.close();
            machines().forEach(Machine::stop);
            Disk.delete(directory);
        }
    }
}
