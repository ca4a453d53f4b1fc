package io.quorate.bench.quorate;

import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the values of {@code --node-setting} into a node's configuration. */
public final class NodeSettings {
    private static final String MEMORY_LABEL = "memoryBytes=";

    private NodeSettings() {}

    /** Returns the lines of a configuration file for keys whose values are YAML. */
    public static String lines(Map<String, String> settings) {
        StringBuilder lines = new StringBuilder();
        new TreeMap<>(settings).forEach((key, value) -> lines.append(key + ": " + value + "\n"));
        return lines.toString();
    }

    /** Checks the lines that all nodes share, so that a mistake starts no process. */
    static DaemonConfig check(String lines) {
        return ConfigFile.parse(
                Path.of("--node-setting"), lines + "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: n1-data\n");
    }

    /** Checks the settings, and returns the memory of a node's stores. The default depends on the heap, so a JVM with these options is asked. */
    public static long memoryBytes(Map<String, String> settings, List<String> jvmArgs) throws IOException {
        Optional<Long> configured = check(lines(settings)).store().memoryBytes();
        if (configured.isPresent()) {
            return configured.get();
        }
        Process probe = new ProcessBuilder(JavaProcessSpec.of("memory", NodeSettings.class, Path.of(""))
                        .withJvmArgs(jvmArgs)
                        .command())
                .redirectErrorStream(true)
                .start();
        String output = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher bytes = Pattern.compile(MEMORY_LABEL + "(\\d+)").matcher(output);
        if (!bytes.find()) {
            throw new IOException("a JVM does not start with " + String.join(" ", jvmArgs) + ": " + output.strip());
        }
        return Long.parseLong(bytes.group(1));
    }

    /** Prints the default memory of a node in this JVM. */
    public static void main(String[] args) {
        System.out.println(MEMORY_LABEL + RocksDbMemory.forDaemon().totalBytes());
    }
}
