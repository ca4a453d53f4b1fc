package io.quorate.cli.node;

import io.quorate.archive.s3.S3Access;
import io.quorate.cli.logging.LogSettings;
import io.quorate.cli.setting.AddressText;
import io.quorate.cli.setting.Keywords;
import io.quorate.cli.setting.NumberText;
import io.quorate.cli.setting.PathText;
import io.quorate.cli.yaml.ConfigException;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.cli.yaml.YamlFile;
import io.quorate.server.http.HostNames;
import io.quorate.server.http.ListedOrigins;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.server.net.ListenAddress;
import io.quorate.server.support.LogLevel;
import io.quorate.server.tls.TlsException;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.trace.CallSettings;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.ship.ShipSeal;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TransferLimits;
import io.quorate.topology.NodeId;
import io.quorate.wal.archive.AllowedPlaces;
import io.quorate.wal.membership.MembershipPreset;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The YAML file of a node. {@code config/node.yaml} in the source tree shows every setting. Relative paths in it start at its own
 * directory.
 */
public final class ConfigFile {
    private final Path base;
    private final PathText paths = PathText.ofProcess();

    private ConfigFile(Path base) {
        this.base = base;
    }

    private Path path(String text) {
        return paths.resolve(base, text);
    }

    private String place(String text) {
        return AllowedPlaces.checkForm(
                text.contains("://")
                        ? text
                        : path(text).toAbsolutePath().normalize().toString());
    }

    /** Lets a parser of {@code host:port} take a URL, too. */
    private static Function<String, ListenAddress> orUrl(ConfigSection root, Function<String, ListenAddress> parser) {
        return text -> parser.apply(AddressText.hostAndPort(text, root.names().contains("tls")));
    }

    /**
     * Reads and checks a file, including the certificates that it names.
     *
     * @throws ConfigException naming every problem and its line
     */
    public static DaemonConfig read(Path file) {
        return parse(file, YamlFile.read(file));
    }

    /** The same for a text; {@code file} is what messages name and where relative paths start. */
    public static DaemonConfig parse(Path file, String text) {
        Path base = file.toAbsolutePath().normalize().getParent();
        return YamlFile.parse(file.toString(), text, new ConfigFile(base)::config);
    }

    private Optional<DaemonConfig> config(ConfigSection root) {
        Optional<ConfigSection> tlsSection = root.section("tls");
        boolean allowAnybody =
                tlsSection.map(section -> section.flag("allowAnybody", false)).orElse(false);
        Optional<TlsFiles> tls = tlsSection.flatMap(this::tls);
        Function<String, ListenAddress> address =
                tlsSection.isPresent() ? ConfigFile::bindable : text -> DaemonConfig.requireLoopback(bindable(text));
        boolean hasRoles = root.names().contains("accessFile");
        Optional<TlsFiles> open = tls.filter(files -> !allowAnybody && !(files.mutual() && hasRoles));
        Optional<NodeId> node = root.required("node", "the name of this node, for example n1", NodeId::new);
        Optional<ListenAddress> listen = root.required(
                "listen",
                "host:port for other nodes and clients, for example 127.0.0.1:7001",
                orUrl(
                        root,
                        open.isPresent() ? text -> DaemonConfig.requireRoles(bindable(text), open.get()) : address));
        Optional<ListenAddress> advertise = advertise(root, listen);
        List<String> seeds = root.list("seeds", orUrl(root, ConfigFile::seed).andThen(ListenAddress::toString));
        Optional<BootstrapPlan> bootstrap = root.section("bootstrap")
                .flatMap(section -> BootstrapSection.read(
                        section, orUrl(root, ConfigFile::seed).andThen(ListenAddress::toString)));
        Optional<Path> data =
                root.required("dataDirectory", "where this node keeps everything; there is no default", this::path);
        Optional<ListenAddress> http = root.optional(
                "http",
                orUrl(
                        root,
                        text -> listen.isPresent()
                                ? DaemonConfig.requireOther(address.apply(text), listen.get())
                                : address.apply(text)));
        List<String> httpHosts = root.list("httpHosts", HostNames::check);
        List<String> httpOrigins = root.list("httpOrigins", ListedOrigins::check);
        Optional<ListenAddress> probes = root.optional("probes", orUrl(root, address));
        Preset preset = root.optional("preset", Preset::parse).orElse(Preset.LAN);
        List<Path> applications = root.list("applications", this::path);
        StoreSettings store = StoreSettings.read(root);
        long reserve = root.optional(
                        "diskReserve", SizeText.within(DaemonConfig.LEAST_RESERVE, DaemonConfig.MOST_RESERVE))
                .orElse(DaemonConfig.DEFAULT_RESERVE);
        Optional<Path> accessFile = AccessFile.setting(root, this::path, tls);
        Optional<Path> shippingKey = root.optional("shippingKey", text -> ShippingKey.check(path(text)));
        List<String> shippingAddresses = root.list("shippingAddresses", ShipSeal::checkAddress);
        Optional<Path> archiveKey = root.optional("archiveKey", text -> ArchiveKey.check(path(text)));
        List<String> backupPlaces = root.list("backupPlaces", this::place);
        Optional<List<String>> archivePlaces = Optional.of(root.list("archivePlaces", this::place))
                .filter(places -> root.names().contains("archivePlaces"));
        S3Access s3 = root.section("s3").map(this::s3).orElse(ArchivePlaces.AWS);
        Optional<Duration> promoteStandbysAfter = root.optional(
                "promoteStandbysAfter", DurationText.within(DaemonConfig.LEAST_SILENCE, DaemonConfig.MOST_SILENCE));
        Duration drain = root.optional("drain", DurationText.within(DaemonConfig.LEAST_DRAIN, DaemonConfig.MOST_DRAIN))
                .orElse(DaemonConfig.DEFAULT_DRAIN);
        Duration slowCall = root.optional("slowCall", DurationText.within(Duration.ofMillis(1), Duration.ofHours(1)))
                .orElse(CallSettings.DEFAULT.slow());
        Duration sendDelay = root.optional("sendDelay", DurationText.within(Duration.ZERO, preset.mostSendDelay()))
                .orElse(preset.sendDelay());
        boolean frames = root.flag("frames", true);
        MembershipPreset membership =
                root.optional("membership", ConfigFile::membership).orElse(MembershipPreset.LAN);
        MetricsLevel metrics = root.optional("metrics", ConfigFile::metrics).orElse(MetricsLevel.FULL);
        LogSettings log = root.section("log").map(ConfigFile::log).orElse(LogSettings.DEFAULT);
        Limits limits = root.section("limits")
                .flatMap(section -> limits(section, preset))
                .orElse(preset.limits());
        Checkpoints checkpoints =
                root.section("checkpoint").map(this::checkpoints).orElse(Checkpoints.DEFAULT);
        TransferLimits transfers =
                root.section("transfers").map(TransfersSection::read).orElse(TransferLimits.DEFAULT);
        root.refuseTheRest();
        if (!root.isSound()) {
            return Optional.empty();
        }
        return Optional.of(new DaemonConfig(
                node.orElseThrow(),
                listen.orElseThrow(),
                advertise.orElseThrow(),
                data.orElseThrow().normalize(),
                applications,
                http,
                httpHosts,
                httpOrigins,
                probes,
                preset,
                tls,
                allowAnybody,
                accessFile,
                limits,
                checkpoints,
                transfers,
                store,
                reserve,
                shippingKey,
                shippingAddresses,
                archiveKey,
                backupPlaces,
                archivePlaces,
                s3,
                promoteStandbysAfter,
                metrics,
                log,
                drain,
                slowCall,
                sendDelay,
                frames,
                membership,
                seeds,
                bootstrap));
    }

    private static MembershipPreset membership(String text) {
        return switch (Keywords.normalize(text)) {
            case "lan" -> MembershipPreset.LAN;
            case "wan" -> MembershipPreset.WAN;
            default -> throw new IllegalArgumentException("there is no preset '" + text + "', only lan, wan");
        };
    }

    private static LogSettings log(ConfigSection section) {
        LogSettings settings = new LogSettings(
                section.optional("level", LogLevel::parse).orElse(LogSettings.DEFAULT.level()),
                section.optional("format", LogSettings.Format::parse).orElse(LogSettings.DEFAULT.format()));
        section.refuseTheRest();
        return settings;
    }

    private static MetricsLevel metrics(String text) {
        return switch (Keywords.normalize(text)) {
            case "full" -> MetricsLevel.FULL;
            case "lean" -> MetricsLevel.LEAN;
            default -> throw new IllegalArgumentException("there is no level '" + text + "', only full, lean");
        };
    }

    /** A seed's name need not resolve yet, so it is not looked up. */
    private static ListenAddress seed(String text) {
        ListenAddress address = ListenAddress.parse(text);
        NodeAddress.parse(address.toString());
        return address;
    }

    private static ListenAddress bindable(String text) {
        ListenAddress address = ListenAddress.parse(text);
        address.resolve();
        return address;
    }

    private static Optional<ListenAddress> advertise(ConfigSection root, Optional<ListenAddress> listen) {
        Optional<ListenAddress> given = root.optional(
                "advertise", orUrl(root, text -> DaemonConfig.requireReachable(ListenAddress.parse(text))));
        if (given.isEmpty() && listen.isPresent()) {
            try {
                return Optional.of(DaemonConfig.requireReachable(listen.get()));
            } catch (IllegalArgumentException e) {
                root.problem(root.lineOf("listen"), "'listen': " + e.getMessage());
            }
        }
        return given;
    }

    private Optional<TlsFiles> tls(ConfigSection section) {
        Optional<Path> certificate =
                section.required("certificate", "PEM file with this node's certificate chain", this::path);
        Optional<Path> key = section.required("key", "PEM file with the certificate's private key", this::path);
        Optional<Path> ca = section.required("ca", "PEM file with the certificates to trust", this::path);
        boolean mutual = section.flag("mutual", true);
        section.refuseTheRest();
        if (certificate.isEmpty() || key.isEmpty() || ca.isEmpty()) {
            return Optional.empty();
        }
        TlsFiles files = new TlsFiles(certificate.get(), key.get(), ca.get(), mutual);
        try {
            TlsMaterial.load(files);
        } catch (TlsException e) {
            section.problem(section.lineOf(e.part().toString()), "'tls." + e.part() + "': " + e.getMessage());
        }
        return Optional.of(files);
    }

    private S3Access s3(ConfigSection section) {
        Optional<URI> endpoint = section.optional("endpoint", AddressText::httpUrl);
        String region = section.optional("region", text -> text).orElse(ArchivePlaces.AWS.region());
        section.refuseTheRest();
        return new S3Access(endpoint, region, Optional.empty());
    }

    private Optional<Limits> limits(ConfigSection section, Preset preset) {
        Limits or = preset.limits();
        long entry = section.optional("entrySize", SizeText.within(Limits.LEAST_ENTRY, preset.mostEntryBytes()))
                .orElse(or.entryBytes());
        int entries = section.optional("queueEntries", ConfigFile::queueEntries).orElse(or.queueEntries());
        long queue = section.optional("queueSize", SizeText.within(Limits.LEAST_QUEUE, Limits.MOST_QUEUE))
                .orElse(or.queueBytes());
        section.refuseTheRest();
        try {
            return Optional.of(new Limits(entry, entries, queue));
        } catch (IllegalArgumentException e) {
            section.problem(section.lineOf("queueSize"), e.getMessage());
            return Optional.empty();
        }
    }

    private static int queueEntries(String text) {
        return (int) NumberText.within(text, Limits.LEAST_QUEUE_ENTRIES, Limits.MOST_QUEUE_ENTRIES)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not a number within "
                        + Limits.LEAST_QUEUE_ENTRIES + " and " + Limits.MOST_QUEUE_ENTRIES));
    }

    private Checkpoints checkpoints(ConfigSection section) {
        Checkpoints or = Checkpoints.DEFAULT;
        Duration interval = section.optional(
                        "interval", DurationText.within(Checkpoints.LEAST_INTERVAL, Checkpoints.MOST_INTERVAL))
                .orElse(or.interval());
        long log = section.optional("logSize", SizeText.within(Checkpoints.LEAST_LOG, Checkpoints.MOST_LOG))
                .orElse(or.logBytes());
        Optional<Long> absence =
                StoreSettings.unlessAuto(section, "absenceLog", SizeText.within(0, Checkpoints.MOST_ABSENCE_LOG));
        section.refuseTheRest();
        return new Checkpoints(interval, log, absence);
    }
}
