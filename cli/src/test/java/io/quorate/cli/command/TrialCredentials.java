package io.quorate.cli.command;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files of {@code certs init}, a token for each role of clients, and a token that no node knows. */
public record TrialCredentials(Path directory) {
    public static TrialCredentials make(Path directory, String nodes) throws IOException {
        TrialCredentials made = new TrialCredentials(directory);
        CommandRun.run("certs init " + directory + " --nodes " + nodes);
        for (String role : List.of("reader", "writer", "operator")) {
            String entry = CommandRun.run(
                            "certs token " + role + " --role " + role + " --save " + made.file(role + ".token"))
                    .out();
            made.setPolicy(made.policy() + entry);
        }
        CommandRun.run("certs token unknown --save " + made.file("unknown.token"));
        return made;
    }

    public Path file(String name) {
        return directory.resolve(name);
    }

    public String policy() throws IOException {
        return Files.readString(file("access.yaml"));
    }

    public void setPolicy(String text) throws IOException {
        Files.writeString(file("access.yaml"), text);
    }

    public String settings(String node) throws IOException {
        return "drain: 1s" + Files.readString(file(node + ".snippet.yaml"));
    }

    public TlsFiles certificate(String name) {
        return new TlsFiles(file(name + ".crt"), file(name + ".key"), file("ca.crt"), true);
    }

    public TlsFiles noCertificate() {
        return TlsFiles.trusting(file("ca.crt"));
    }

    public AccessToken token(String name) throws IOException {
        return AccessToken.read(file(name + ".token"));
    }

    public String certificateOptions(String name) {
        return " --tls-ca " + file("ca.crt") + " --tls-cert " + file(name + ".crt") + " --tls-key "
                + file(name + ".key");
    }

    public String tokenOptions(String name) {
        return " --tls-ca " + file("ca.crt") + " --token-file " + file(name + ".token");
    }
}
