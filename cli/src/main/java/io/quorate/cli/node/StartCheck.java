package io.quorate.cli.node;

import io.quorate.server.net.ListenAddress;
import io.quorate.server.tls.NodeCertificate;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.identity.DataDirectoryException;
import io.quorate.statemachine.identity.NodeDirectory;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks a valid configuration against this machine, and changes nothing. Whether a port or the data directory is in use is not
 * checked, since the node itself may be running.
 *
 * @param problems what keeps the node from starting, or from being reached
 * @param warnings what an operator should know
 */
public record StartCheck(List<Problem> problems, List<String> warnings) {
    /**
     * One reason for a refusal.
     *
     * @param setting the key at the top level of the file
     */
    public record Problem(String setting, String message) {}

    public StartCheck {
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /** Checks the addresses, the data directory and the certificate. */
    public static StartCheck of(DaemonConfig config) {
        List<Problem> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        unbindable("listen", config.listen()).ifPresent(problems::add);
        config.http().flatMap(http -> unbindable("http", http)).ifPresent(problems::add);
        if (config.http().filter(http -> overlap(http, config.listen())).isPresent()) {
            problems.add(new Problem("http", config.http().get() + " overlaps with 'listen': choose another port"));
        }
        config.probes().ifPresent(probes -> {
            unbindable("probes", probes).ifPresent(problems::add);
            if (overlap(probes, config.listen())
                    || config.http().filter(http -> overlap(http, probes)).isPresent()) {
                problems.add(new Problem("probes", probes + " overlaps with 'listen' or 'http': choose another port"));
            }
        });
        if (config.advertise().lookUp().isEmpty()) {
            warnings.add("the advertised host '" + config.advertise().host()
                    + "' has no address yet; other nodes reach this one once it has");
        }
        try {
            NodeDirectory.check(config.dataDirectory(), config.node());
        } catch (DataDirectoryException e) {
            problems.add(new Problem("dataDirectory", e.getMessage()));
        }
        if (config.tls().isPresent()) {
            TlsFiles files = config.tls().get();
            NodeCertificate certificate = new NodeCertificate(TlsMaterial.load(files));
            certificate.problems(config.advertise().host()).forEach(text -> problems.add(new Problem("tls", text)));
            certificate.distrust().ifPresent(warnings::add);
            warnings.addAll(TlsManagers.expiryWarnings(files, Instant.now()));
        }
        return new StartCheck(problems, warnings);
    }

    private static Optional<Problem> unbindable(String setting, ListenAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address.resolve().getAddress(), 0));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new Problem(
                    setting, address.host() + " is not an address of this machine (" + e.getMessage() + ")"));
        }
    }

    private static boolean overlap(ListenAddress one, ListenAddress other) {
        InetSocketAddress first = one.resolve();
        InetSocketAddress second = other.resolve();
        return one.port() == other.port()
                && (first.equals(second)
                        || first.getAddress().isAnyLocalAddress()
                        || second.getAddress().isAnyLocalAddress());
    }
}
