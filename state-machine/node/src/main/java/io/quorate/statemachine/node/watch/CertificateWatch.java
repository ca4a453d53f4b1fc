package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.topology.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that a node's certificates expire: when the warning changes, and then every hour. One thread at a time runs it. */
public final class CertificateWatch implements Runnable {

    private static final Logger log = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration REPETITION = Duration.ofHours(1);

    private final NodeId node;
    private final TlsFiles files;
    private List<String> logged = List.of();
    private Instant repeatAt = Instant.MIN;

    public CertificateWatch(NodeId node, TlsFiles files) {
        this.node = node;
        this.files = files;
    }

    @Override
    public void run() {
        Instant now = Instant.now();
        List<String> warnings = TlsManagers.expiryWarnings(files, now);
        if (!warnings.equals(logged) || now.isAfter(repeatAt)) {
            warnings.forEach(warning -> log.warn("[{}] {}", node, warning));
            logged = warnings;
            repeatAt = now.plus(REPETITION);
        }
    }
}
