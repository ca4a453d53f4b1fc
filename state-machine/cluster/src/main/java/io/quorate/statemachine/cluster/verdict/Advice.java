package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.status.NextAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Words the actions of a finding for people. The status command, the page, the debug bundle and the manual all take their advice from here.
 * Pure.
 *
 * @param servers the nodes that the commands ask; empty to leave that to the command's default
 * @param credentials options that every command takes, such as those for TLS
 * @param hasToken whether the caller has a token, in an option or a variable. A command for another cluster asks for that cluster's own
 */
public record Advice(List<String> servers, List<String> credentials, boolean hasToken) {
    /** Words commands without options for the connection. */
    public static final Advice UNADDRESSED = new Advice(List.of(), List.of());

    private static final int MAX_SERVERS = 3;
    private static final String SERVER = "--server";
    private static final String TOKEN_FILE = "--token-file";
    private static final Map<String, String> PLACEHOLDERS = Map.ofEntries(
            Map.entry("{source}", "the place that is being restored from"),
            Map.entry("{number}", "the number of that backup"),
            Map.entry("{key}", "the file of the encryption key"),
            Map.entry("{snapshot}", "the SHARD:NAME of the snapshot"),
            Map.entry("{directory}", "the node's data directory"),
            Map.entry("{endpoint}", "the URL of the S3 server"),
            Map.entry("{file}", "a new file"),
            Map.entry("{token}", "the file of your token for that cluster"),
            Map.entry("{time}", "the moment that the first command named"),
            Map.entry("{lost}", "the names of the lost nodes, separated by commas"),
            Map.entry("{omitted}", "the value that 'quorate status' prints"),
            Map.entry("{outdated}", "the HOST:PORT of a node in the outdated side's cluster"),
            Map.entry("{outbox}", "the name of the outbox"),
            Map.entry("{place}", "a new directory or s3:// location"),
            Map.entry("{primary}", "the HOST:PORT of a node in the primary's cluster"),
            Map.entry("{shard}", "the name of the shard"),
            Map.entry("{standby}", "the HOST:PORT of a node in the standby's cluster"));

    /**
     * One action in words.
     *
     * @param text whole sentences; empty if the command needs no explanation
     * @param commandLine a line for a shell; empty if the step has no command
     * @param placeholders a sentence that says what to put in place of the words in braces; empty if there are none
     */
    public record Step(
            @IfSet String text,
            @IfSet String commandLine,
            @IfSet String placeholders,
            boolean givesUpData) {}

    public Advice {
        servers = List.copyOf(servers);
        credentials = List.copyOf(credentials);
    }

    /** Words commands for a caller whose token, if any, is among the options. */
    public Advice(List<String> servers, List<String> credentials) {
        this(servers, credentials, credentials.contains(TOKEN_FILE));
    }

    /** Aims the commands at some of the nodes that answer. */
    public static Advice forNodesOf(ClusterStatus status) {
        return new Advice(
                status.nodes().stream()
                        .filter(node -> node.failure().isEmpty())
                        .map(ClusterStatus.Node::address)
                        .limit(MAX_SERVERS)
                        .toList(),
                List.of());
    }

    /** Returns one step for each action. */
    public List<Step> steps(ClusterFinding finding) {
        return finding.actions().stream()
                .map(action -> new Step(
                        textOf(action),
                        commandLine(action.command()),
                        placeholders(withOtherToken(action.command())),
                        action.givesUpData()))
                .toList();
    }

    /** Returns all steps as one line, without options for the connection. */
    public static String summary(ClusterFinding finding) {
        return UNADDRESSED.steps(finding).stream().map(Advice::sentenceOf).collect(Collectors.joining(" "));
    }

    private static String sentenceOf(Step step) {
        if (step.commandLine().isEmpty()) {
            return step.text() + (step.givesUpData() ? " This may give up data." : "");
        }
        return (step.text().isEmpty() ? "Run" : step.text().replaceFirst("\\.$", ":")) + " `" + step.commandLine() + "`"
                + (step.givesUpData() ? " (may give up data)." : ".");
    }

    private static String textOf(NextAction action) {
        if (!action.text().isEmpty()) {
            return action.text();
        }
        return switch (action.kind()) {
            case WAIT -> "Wait a minute.";
            case START_NODE -> "Start the node " + action.node() + ".";
            case COMMAND -> "";
            case INSPECT -> "Read the message and the node's log.";
        };
    }

    private String commandLine(List<String> command) {
        if (command.isEmpty()) {
            return "";
        }
        List<String> words = withOtherToken(command);
        List<String> options = new ArrayList<>(credentials);
        int token = options.indexOf(TOKEN_FILE);
        if (token >= 0 && command.contains(SERVER)) {
            options.subList(token, token + 2).clear();
        }
        if (!servers.isEmpty() && !words.contains(SERVER)) {
            words.addAll(List.of(SERVER, String.join(",", servers)));
        }
        words.addAll(options);

        return "quorate " + words.stream().map(ShellWord::of).collect(Collectors.joining(" "));
    }

    /** A command that names its own servers is for another cluster, which must not be sent this cluster's token. */
    private List<String> withOtherToken(List<String> command) {
        List<String> words = new ArrayList<>(command);
        if (hasToken && command.contains(SERVER)) {
            words.addAll(List.of(TOKEN_FILE, "{token}"));
        }
        return words;
    }

    private static String placeholders(List<String> command) {
        String all = command.stream()
                .filter(ShellWord::isPlaceholder)
                .distinct()
                .map(word -> word + " with " + meaningOf(word, command))
                .collect(Collectors.joining(", and "));
        return all.isEmpty() ? "" : "Replace " + all + ".";
    }

    private static String meaningOf(String placeholder, List<String> command) {
        if (!placeholder.equals("{address}")) {
            return PLACEHOLDERS.getOrDefault(placeholder, "your own value");
        }
        if (command.get(0).equals("standby")) {
            return command.get(1).equals("arbiter")
                    ? "the HOST:PORT of a node in the arbiter's cluster"
                    : PLACEHOLDERS.get("{standby}");
        }
        return command.get(0).equals("peers")
                ? "the HOST:PORT of a node that lacks the shard"
                : "the HOST:PORT of a new, running node";
    }
}
