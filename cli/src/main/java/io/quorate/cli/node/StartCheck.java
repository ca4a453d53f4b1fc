package io.quorate.cli.node;

import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.statemachine.store.identity.NodeDirectory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Runs the library's checks on the settings of a node's file. It changes nothing, and the node may be running. */
public final class StartCheck {
    private StartCheck() {}

    /** @param applications those that the node would have; empty if its jars do not load */
    public static Preflight of(DaemonConfig config, Optional<ApplicationCatalog> applications) {
        Preflight found = new Preflight();
        boolean stopped = !NodeDirectory.seemsInUse(config.dataDirectory());
        found.port("listen", config.listen().resolve(), stopped);
        config.http().ifPresent(address -> found.port("http", address.resolve(), stopped));
        config.probes().ifPresent(address -> found.port("probes", address.resolve(), stopped));
        found.advertised(config.advertise().host());
        if (found.dataDirectory(config.dataDirectory(), config.node(), config.diskReserveBytes())) {
            applications.map(NodeDaemon::withLedger).ifPresent(all -> found.storedShards(config.dataDirectory(), all));
        }
        found.aotCache();
        found.ratis();
        found.nativeLibrary();
        config.tls().ifPresent(files -> {
            found.certificate(files, config.advertise().host());
            TlsManagers.expiryWarnings(files, Instant.now()).forEach(found::warn);
        });
        if (config.servesAnybody()) {
            found.warn(config.openPortWarning());
        }
        found.places("archivePlaces", config.archivePlaces().orElse(List.of()));
        found.places("backupPlaces", config.backupPlaces());
        return found;
    }
}
