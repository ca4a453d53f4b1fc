package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.manual.ManualPage;
import io.quorate.cli.manual.ShownOutput;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the shell blocks of the manual in a test's own directory and on free ports. Nodes and {@code ./quorate} commands run in this JVM,
 * and all other lines run in bash. Every command must succeed.
 */
public final class ManualShell implements AutoCloseable {
    private static final int NODES = 7;
    private static final String QUORATE = "./quorate ";
    private static final Pattern START = Pattern.compile("\\./quorate node --config (\\S+).*");
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:7([01])0([1-7])");

    private static final Pattern READ = Pattern.compile("\\./quorate (status|kv scan|standby list)\\b.*");
    private static final Pattern WITHOUT_CLUSTER =
            Pattern.compile("\\./quorate (certs|(backup|archive) (list|verify)|topology validate) .*");

    private final Path directory;
    private final String documentedDirectory;
    private final List<Integer> ports = FreePorts.pick(2 * NODES);
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, String> names = new TreeMap<>();
    private final Map<Path, NodeDaemon> running = new TreeMap<>();

    /** @param documentedDirectory the directory that the page uses, for which {@code directory} stands in */
    public ManualShell(Path directory, String documentedDirectory) {
        this.directory = directory;
        this.documentedDirectory = documentedDirectory;
    }

    /** Runs a block, and returns the results of its {@code ./quorate} commands. */
    public List<CommandRun> run(String block) throws IOException, InterruptedException {
        List<CommandRun> runs = new ArrayList<>();
        StringBuilder script = new StringBuilder();
        for (String line : localize(block).lines().toList()) {
            if (line.startsWith(QUORATE) || line.startsWith("export ") || line.startsWith("curl ")) {
                bash(script.toString());
                script.setLength(0);
                runs.addAll(runLine(line));
            } else {
                script.append(line).append('\n');
            }
        }
        bash(script.toString());
        return runs;
    }

    /**
     * Runs a block of a page, and compares the standard output of its commands with what the page shows. If the block ends with a read,
     * that is repeated until the replicas have caught up.
     */
    public List<CommandRun> follow(ManualPage page, String block) throws IOException, InterruptedException {
        List<CommandRun> runs = run(block);
        Optional<ShownOutput> shown = page.outputOf(block);
        String printed = runs.stream().map(CommandRun::out).collect(Collectors.joining());
        String last = block.lines().reduce("", (earlier, line) -> line);
        if (shown.isPresent()
                && !shown.get().isIn(printed)
                && READ.matcher(last).matches()) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            shown.get().assertIsIn(printed + run(last).get(0).out()));
        } else {
            shown.ifPresent(output -> output.assertIsIn(printed));
        }
        return runs;
    }

    /** Runs a whole block in bash, and returns what it printed. */
    public String script(String block) throws IOException, InterruptedException {
        return bash(localize(block));
    }

    /** Uses another name for a file or directory that a page names. */
    public void rename(String documented, String actual) {
        names.put(documented, actual);
    }

    /** Runs one {@code ./quorate} command, and returns what it printed. */
    public String quorate(String arguments) {
        return command(QUORATE + arguments).out().strip();
    }

    /** Starts the nodes that the page leaves to other terminals. */
    public void start(String... nodes) throws IOException {
        for (String node : nodes) {
            startFrom(directory.resolve(node + ".yaml"));
        }
    }

    public void stop(String... nodes) throws IOException {
        for (String node : nodes) {
            running.remove(directory.resolve(node + ".yaml")).close();
        }
    }

    static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
    }

    @Override
    public void close() throws IOException {
        variables.keySet().forEach(System::clearProperty);
        for (NodeDaemon node : running.values()) {
            node.close();
        }
    }

    private String localize(String text) {
        String renamed = text;
        for (Map.Entry<String, String> name : names.entrySet()) {
            renamed = renamed.replace(" " + name.getKey(), " " + name.getValue());
        }
        return ADDRESS.matcher(renamed.replace(documentedDirectory, directory.toString())
                        .replace(" config/topologies/", " ../config/topologies/"))
                .replaceAll(address -> {
                    int index = NODES * Integer.parseInt(address.group(1)) + Integer.parseInt(address.group(2)) - 1;
                    return "127.0.0.1:" + ports.get(index);
                });
    }

    private List<CommandRun> runLine(String line) throws IOException, InterruptedException {
        if (START.matcher(line).matches()) {
            startFrom(Path.of(START.matcher(line).replaceFirst("$1")));
        } else if (line.startsWith("export ")) {
            String[] variable = line.substring("export ".length()).split("=", 2);
            variables.put(variable[0], variable[1]);
            System.setProperty(variable[0], variable[1]); // picocli takes option defaults from properties, too
        } else if (line.startsWith(QUORATE)) {
            return List.of(command(line));
        } else if (isInstalled("curl")) {
            curl(line);
        }
        return List.of();
    }

    /** Adds long election timeouts, so that a busy machine does not change leaders in the middle of a test. */
    private void startFrom(Path file) throws IOException {
        String added = "preset: many-shards\nmemory: 32MiB\n";
        String text = Files.readString(file);
        if (!text.endsWith(added)) { // a node that is started again has them already
            Files.writeString(file, localize(text) + added);
        }
        running.put(
                file,
                NodeDaemon.start(
                        ConfigFile.read(file),
                        ApplicationCatalog.of(List.of(KvApplication::new, LogApplication::new))));
    }

    private CommandRun command(String line) {
        String timeout = WITHOUT_CLUSTER.matcher(line).matches() ? "" : " --timeout 5m";
        String[] words = Arrays.stream((line.substring(QUORATE.length()) + timeout).split(" +"))
                .map(word -> word.startsWith("$") ? variables.get(word.substring(1)) : word)
                .toArray(String[]::new);
        // Followers need a moment to learn of a new leader, and the next election may begin at any time.
        CommandRun run = words[0].equals("status")
                ? await().atMost(Duration.ofSeconds(60))
                        .until(() -> CommandRun.of(words), status -> status.status() == 0)
                : CommandRun.of(words);
        assertThat(run.status()).as("%s: %s", line, run).isZero();
        return run;
    }

    private void curl(String line) throws IOException, InterruptedException {
        String expected = line.endsWith("/ready") ? "\"ready\":true" : "quorate_shard_applied_lsn{shard=\"orders\"";
        String retrying = line.replaceFirst("^curl", "curl -s --show-error --fail --retry 60 --retry-delay 1");
        assertThat(bash(retrying)).as(line).contains(expected);
    }

    private String bash(String script) throws IOException, InterruptedException {
        if (script.isEmpty()) {
            return "";
        }
        ProcessBuilder bash = new ProcessBuilder("bash", "-euo", "pipefail", "-c", script).redirectErrorStream(true);
        bash.environment().putAll(variables);
        Process process = bash.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
        return output;
    }
}
