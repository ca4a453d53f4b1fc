package io.quorate.cli.node;

import io.quorate.archive.s3.S3Access;
import io.quorate.cli.logging.LogSettings;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.server.net.ListenAddress;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TransferLimits;
import io.quorate.topology.NodeId;
import io.quorate.wal.membership.MembershipPreset;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Everything that a node is told. Read from a file by {@link ConfigFile}.
 *
 * @param node its name
 * @param listen where it serves other nodes and clients
 * @param advertise address at which others reach it
 * @param dataDirectory absolute; holds all that it keeps
 * @param applications jars, or directories of jars, with the user's applications
 * @param http where it serves metrics and health, if it does
 * @param httpHosts further names that HTTP accepts in the {@code Host} header
 * @param httpOrigins other origins whose pages may call the HTTP API
 * @param probes where it serves health checks to callers without a certificate, if it does
 * @param preset timings and sizes
 * @param tls for every port; without it all of them are on the loopback interface
 * @param allowAnybody whether a node with TLS may listen beyond the loopback interface without an access file
 * @param accessFile the roles of certificates and tokens; without it, every caller may do everything
 * @param limits of a shard
 * @param checkpoints of a shard
 * @param transfers the limits of the node's checkpoint transfers
 * @param store the settings of RocksDB
 * @param diskReserveBytes appends are refused, and the node is not ready, while its disk has less free; 1 MiB to 1 PiB
 * @param shippingKey of standbys that are reached over HTTP, on both sides
 * @param shippingAddresses the addresses for which a request that is shipped over HTTP must be signed; empty for any
 * @param archiveKey by which archives are encrypted
 * @param backupPlaces the places at or below which a backup schedule may write
 * @param archivePlaces the places at or below which it writes and reads archives; if absent, it only continues those that run
 * @param s3 how archives in S3 are reached
 * @param promoteStandbysAfter silence of their primaries after which standbys take their place, 15 s to 24 h; empty for never
 * @param metrics how much {@code /metrics} shows of each replica
 * @param log the level and format of its log
 * @param drain for how long a stop may hand over what the node leads, 1 ms to 1 h
 * @param slowCall how long a call of tables takes before it is kept and logged as slow
 * @param sendDelay as {@link io.quorate.statemachine.raft.RatisSettings#sendDelay}
 * @param frames as {@link io.quorate.statemachine.raft.RatisSettings#frames}
 * @param membership timings of the membership protocol
 * @param seeds where it looks for the nodes of its cluster, besides their last known addresses
 * @param bootstrap the initial peers and shards, if the cluster forms itself
 */
public record DaemonConfig(
        NodeId node,
        ListenAddress listen,
        ListenAddress advertise,
        Path dataDirectory,
        List<Path> applications,
        Optional<ListenAddress> http,
        List<String> httpHosts,
        List<String> httpOrigins,
        Optional<ListenAddress> probes,
        Preset preset,
        Optional<TlsFiles> tls,
        boolean allowAnybody,
        Optional<Path> accessFile,
        Limits limits,
        Checkpoints checkpoints,
        TransferLimits transfers,
        StoreSettings store,
        long diskReserveBytes,
        Optional<Path> shippingKey,
        List<String> shippingAddresses,
        Optional<Path> archiveKey,
        List<String> backupPlaces,
        Optional<List<String>> archivePlaces,
        S3Access s3,
        Optional<Duration> promoteStandbysAfter,
        MetricsLevel metrics,
        LogSettings log,
        Duration drain,
        Duration slowCall,
        Duration sendDelay,
        boolean frames,
        MembershipPreset membership,
        List<String> seeds,
        Optional<BootstrapPlan> bootstrap) {
    static final long DEFAULT_RESERVE = 64L << 20;
    static final long LEAST_RESERVE = 1L << 20;
    static final long MOST_RESERVE = 1L << 50;
    static final Duration DEFAULT_DRAIN = Duration.ofSeconds(10);
    static final Duration LEAST_DRAIN = Duration.ofMillis(1);
    static final Duration MOST_DRAIN = Duration.ofHours(1);
    /** A primary that met a refusal or a lost connection may wait for 10 s before it tries again. */
    static final Duration LEAST_SILENCE = Duration.ofSeconds(15);

    static final Duration MOST_SILENCE = Duration.ofHours(24);

    public DaemonConfig {
        Objects.requireNonNull(node, "node");
        applications = List.copyOf(applications);
        seeds = List.copyOf(seeds);
        backupPlaces = List.copyOf(backupPlaces);
        archivePlaces = archivePlaces.map(List::copyOf);
        Objects.requireNonNull(preset, "preset");
        Objects.requireNonNull(limits, "limits");
        Objects.requireNonNull(checkpoints, "checkpoints");
        if (!dataDirectory.isAbsolute()) {
            throw new IllegalArgumentException("dataDirectory " + dataDirectory + " is not absolute");
        }
        if (diskReserveBytes < LEAST_RESERVE || diskReserveBytes > MOST_RESERVE) {
            throw new IllegalArgumentException("diskReserve of " + diskReserveBytes + " bytes");
        }
        if (drain.compareTo(LEAST_DRAIN) < 0 || drain.compareTo(MOST_DRAIN) > 0) {
            throw new IllegalArgumentException("drain of " + drain);
        }
        if (promoteStandbysAfter
                .filter(after -> after.compareTo(LEAST_SILENCE) < 0 || after.compareTo(MOST_SILENCE) > 0)
                .isPresent()) {
            throw new IllegalArgumentException("promoteStandbysAfter of " + promoteStandbysAfter.get());
        }
        http.ifPresent(address -> requireOther(address, listen));
        if (tls.isEmpty()) {
            requireLoopback(listen);
            http.ifPresent(DaemonConfig::requireLoopback);
        } else if (accessFile.isEmpty() && !allowAnybody) {
            requireRoles(listen, tls.get());
        }
        requireReachable(advertise);
        if (limits.entryBytes() > preset.mostEntryBytes()) {
            throw new IllegalArgumentException("entrySize of " + limits.entryBytes() + " bytes with preset " + preset);
        }
    }

    /** True if any caller that TLS admits may administer it, and beyond this machine. */
    boolean servesAnybody() {
        return tls.isPresent() && accessFile.isEmpty() && !listen.isLoopback();
    }

    /** Returns the warning for a node that {@link #servesAnybody}. */
    String openPortWarning() {
        return "whoever reaches " + listen + (tls.orElseThrow().mutual() ? " with a certificate of the CA" : "")
                + " may administer the cluster and speak as one of its nodes: 'tls.allowAnybody' is set";
    }

    /** Refuses an address beyond the loopback interface for a node that has TLS but no access file, saying why. */
    static ListenAddress requireRoles(ListenAddress address, TlsFiles tls) {
        if (!address.isLoopback() && tls.mutual()) {
            throw new IllegalArgumentException(
                    address + " can be reached from other machines, and without an 'accessFile'"
                            + " any certificate of the CA may administer the cluster and act as one of its nodes: set 'accessFile',"
                            + " listen on 127.0.0.1, or say 'tls.allowAnybody: true' if the CA signs only for trusted callers");
        }
        if (!address.isLoopback()) {
            throw new IllegalArgumentException(
                    address + " can be reached from other machines, and with 'tls.mutual: false'"
                            + " any caller may administer the cluster and speak as one of its nodes: leave out 'tls.mutual' and set 'accessFile',"
                            + " listen on 127.0.0.1, or say 'tls.allowAnybody: true' if the network admits only trusted callers");
        }
        return address;
    }

    /** Refuses an address beyond the loopback interface, saying why. */
    static ListenAddress requireLoopback(ListenAddress address) {
        if (!address.isLoopback()) {
            throw new IllegalArgumentException(address + " can be reached from other machines, and without TLS whoever"
                    + " reaches it may read and change everything: add a tls section, or listen on 127.0.0.1");
        }
        return address;
    }

    static ListenAddress requireOther(ListenAddress address, ListenAddress taken) {
        if (address.equals(taken)) {
            throw new IllegalArgumentException(address + " is the address of 'listen': choose another port");
        }
        return address;
    }

    /** A name need not resolve yet: an orchestrator may publish it only once the node runs. */
    static ListenAddress requireReachable(ListenAddress address) {
        NodeAddress.checkAdvertised(address.toString());
        if (address.lookUp().filter(InetAddress::isAnyLocalAddress).isPresent()) {
            throw new IllegalArgumentException(
                    address + " is no address that other nodes could connect to: set 'advertise' to one");
        }
        return address;
    }
}
