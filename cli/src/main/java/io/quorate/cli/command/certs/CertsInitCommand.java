package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.bouncycastle.util.IPAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes everything that a secured trial cluster needs. */
@Command(
        name = "init",
        description = {
            "Makes a trial certificate authority, certificates and an access file.",
            "",
            "Each node gets NODE.crt, NODE.key, and NODE.snippet.yaml to append to its configuration file. The clients' certificates are"
                    + " called operator, writer and reader, after their roles. Certificates last a year. Only you can read the keys, and no file is overwritten."
        },
        footer = {
            "  quorate certs init tls",
            "  quorate certs init tls --nodes a,b --hosts a=10.0.0.1,b=db2.example.org"
        })
final class CertsInitCommand implements Callable<Integer> {
    private static final String AUTHORITY = "ca";
    private static final String ACCESS_FILE = "access.yaml";
    private static final List<String> CLIENTS = List.of("operator", "writer", "reader");

    @Mixin
    private Output output;

    @Parameters(paramLabel = "DIR", description = "Where the files go; it is created if necessary.")
    private Path directory;

    @Option(
            names = "--nodes",
            paramLabel = "NODE",
            split = ",",
            defaultValue = "n1,n2,n3",
            description = "The names of the nodes. Default: ${DEFAULT-VALUE}")
    private List<NodeId> nodes;

    @Option(
            names = "--hosts",
            paramLabel = "HOST",
            split = ",",
            defaultValue = "localhost,127.0.0.1,::1",
            description =
                    "The names and IP addresses at which nodes are reached: HOST for all, or NODE=HOST for one. Default: ${DEFAULT-VALUE}")
    private List<String> hosts;

    private final CredentialFiles files = new CredentialFiles();

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        Map<String, List<String>> hostsByNode = hostsByNode();
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw usage(directory + " is not a directory");
        }
        TrialAuthority authority = new TrialAuthority(Instant.now());
        add(AUTHORITY, authority.issueOwn());
        for (String node : hostsByNode.keySet()) {
            add(node, authority.issue(node, hostsByNode.get(node)));
            files.add(file(node + ".snippet.yaml"), snippet(node));
        }
        for (String client : CLIENTS) {
            add(client, authority.issue(client, List.of()));
        }
        files.add(file(ACCESS_FILE), policy());
        Files.createDirectories(directory);
        List<String> written = files.write().stream().map(Path::toString).toList();
        output.print(
                Map.of("files", written),
                String.format(
                        Locale.ROOT,
                        """
                Wrote %d files to %s. Keep ca.key off the nodes.
                Append each NODE.snippet.yaml to that node's configuration file. Then run commands as the operator:
                  export QUORATE_TLS_CA=%s
                  export QUORATE_TLS_CERT=%s
                  export QUORATE_TLS_KEY=%s""",
                        written.size(),
                        directory,
                        forShell("ca.crt"),
                        forShell("operator.crt"),
                        forShell("operator.key")));
        return ExitCode.OK.status();
    }

    private Map<String, List<String>> hostsByNode() {
        Map<String, List<String>> byNode = new LinkedHashMap<>();
        for (NodeId node : nodes) {
            if (node.value().equals(AUTHORITY)
                    || CLIENTS.contains(node.value())
                    || byNode.put(node.value(), new ArrayList<>()) != null) {
                throw usage("--nodes: another certificate has the name '" + node + "'");
            }
        }
        if (byNode.isEmpty()) {
            throw usage("--nodes names no node");
        }
        for (String entry : hosts) {
            String[] parts = entry.split("=", 2);
            String host = checkHost(parts[parts.length - 1]);
            if (parts.length == 1) {
                byNode.values().forEach(own -> own.add(host));
            } else if (byNode.containsKey(parts[0])) {
                byNode.get(parts[0]).add(host);
            } else {
                throw usage("--hosts: '" + parts[0] + "' is not one of the nodes " + nodes);
            }
        }
        byNode.forEach((node, own) -> {
            if (own.isEmpty()) {
                throw usage("--hosts gives node " + node + " no host");
            }
        });
        return byNode;
    }

    static String checkHost(String given) {
        String host = given.replaceFirst("^\\[(.*)]$", "$1");
        if (IPAddress.isValid(host)) {
            return host;
        }
        if (host.contains(":")) {
            throw usage("--hosts: '" + given + "' must be a name or an IP address, without a port");
        }
        try {
            new NodeAddress(host.replaceFirst("^\\*\\.", ""), 1);
            return host;
        } catch (IllegalArgumentException e) {
            throw usage("--hosts: " + e.getMessage());
        }
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }

    private void add(String holder, TrialAuthority.Issued issued) {
        files.add(file(holder + ".crt"), issued.certificate());
        files.addSecret(file(holder + ".key"), issued.key());
    }

    private String snippet(String node) {
        return String.format(
                Locale.ROOT,
                """

                tls:
                  certificate: %s
                  key: %s
                  ca: %s
                accessFile: %s
                """,
                forYaml(file(node + ".crt")),
                forYaml(file(node + ".key")),
                forYaml(file("ca.crt")),
                forYaml(file(ACCESS_FILE)));
    }

    private String policy() {
        return String.format(
                Locale.ROOT, """
                # The roles of certificates, by common name. Keep this file the same on all nodes; they reload it by themselves.
                certificates:
                  node: %s
                  operator: [operator]
                  writer: [writer]
                  reader: [reader]
                # 'quorate certs token' prints the lines of this list.
                tokens:
                """, nodes.stream().map(CertsInitCommand::forYaml).toList());
    }

    private Path file(String name) {
        return directory.toAbsolutePath().resolve(name);
    }

    private static String forYaml(Object value) {
        return "'" + value.toString().replace("'", "''") + "'";
    }

    private String forShell(String name) {
        return "'" + file(name).toString().replace("'", "'\\''") + "'";
    }
}
