package io.quorate.cli.node;

import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A node's settings with their defaults, under the keys of its file. It names the files of keys and tokens without reading them, and
 * shows no credentials of a URL.
 */
public final class SettingsInForce {
    private static final String NONE = "none";

    private final Map<String, String> values = new LinkedHashMap<>();

    private SettingsInForce() {}

    /** Returns the values by their keys, such as {@code limits.entrySize}. */
    public static Map<String, String> of(DaemonConfig config) {
        SettingsInForce settings = new SettingsInForce();
        settings.addPlaces(config);
        settings.addTuning(config);
        settings.addSecurity(config);
        return Collections.unmodifiableMap(settings.values);
    }

    /** Returns a line for each key. */
    public static List<String> lines(DaemonConfig config) {
        return of(config).entrySet().stream()
                .map(setting -> setting.getKey() + ": " + setting.getValue())
                .toList();
    }

    private void addPlaces(DaemonConfig config) {
        put("node", config.node());
        put("listen", config.listen());
        put("advertise", config.advertise());
        put("http", config.http());
        put("httpHosts", config.httpHosts());
        put("httpOrigins", config.httpOrigins());
        put("probes", config.probes());
        put("seeds", config.seeds());
        put("dataDirectory", config.dataDirectory());
        put("applications", config.applications());
        put("bootstrap.peers", config.bootstrap().map(BootstrapPlan::peers));
        put(
                "bootstrap.shards",
                config.bootstrap()
                        .map(plan -> plan.shards().stream()
                                .map(shard -> shard.name() + " (" + shard.application() + ", "
                                        + shard.engine().engine() + ")")
                                .toList()));
        put("bootstrap.routes", config.bootstrap().map(BootstrapPlan::routes));
        put("backupPlaces", config.backupPlaces());
        put("archivePlaces", config.archivePlaces().map(Object::toString).orElse("none"));
        put("s3.endpoint", config.s3().endpoint().map(url -> withoutCredentials(url.toString())));
        put("s3.region", Optional.of(config.s3().region()).filter(region -> !region.isEmpty()));
    }

    private void addTuning(DaemonConfig config) {
        put("log.level", config.log().level());
        put("log.format", config.log().format());
        put("metrics", config.metrics().name().toLowerCase(Locale.ROOT));
        put("preset", config.preset());
        put("membership", config.membership().name().toLowerCase(Locale.ROOT));
        RocksDbMemory budget = config.store().budget(config.preset());
        put("memory", SizeText.format(budget.totalBytes()));
        put("heapBudget", config.store().heapBudgetBytes().map(SizeText::format).orElse(StoreSettings.AUTO));
        put("backgroundThreads", budget.backgroundThreads());
        put("diskReserve", SizeText.format(config.diskReserveBytes()));
        put("directIo", config.store().directIo().map(Object::toString).orElse(StoreSettings.AUTO));
        put("rowCache", config.store().rowCacheText());
        put("frames", config.frames());
        put("sendDelay", DurationText.format(config.sendDelay()));
        put("drain", DurationText.format(config.drain()));
        put("slowCall", DurationText.format(config.slowCall()));
        put("promoteStandbysAfter", config.promoteStandbysAfter().map(DurationText::format));
        put("limits.entrySize", SizeText.format(config.limits().entryBytes()));
        put("limits.queueEntries", config.limits().queueEntries());
        put("limits.queueSize", SizeText.format(config.limits().queueBytes()));
        put("checkpoint.interval", DurationText.format(config.checkpoints().interval()));
        put("checkpoint.logSize", SizeText.format(config.checkpoints().logBytes()));
        put(
                "checkpoint.absenceLog",
                config.checkpoints().absenceLogBytes().map(SizeText::format).orElse(StoreSettings.AUTO));
        put("transfers.count", config.transfers().count());
        put("transfers.rate", SizeText.format(config.transfers().bytesPerSecond()));
    }

    private void addSecurity(DaemonConfig config) {
        put("tls.certificate", config.tls().map(TlsFiles::certificate));
        put("tls.key", config.tls().map(TlsFiles::privateKey));
        put("tls.ca", config.tls().map(TlsFiles::trusted));
        put("tls.mutual", config.tls().map(TlsFiles::mutual));
        put("tls.allowAnybody", config.allowAnybody());
        put("accessFile", config.accessFile());
        put("shippingKey", config.shippingKey());
        put("shippingAddresses", config.shippingAddresses());
        put("archiveKey", config.archiveKey());
    }

    private void put(String key, Object value) {
        values.put(
                key,
                value instanceof Optional<?> optional
                        ? optional.map(Object::toString).orElse(NONE)
                        : value.toString());
    }

    /** Removes the user information, the query and the fragment of a URL. */
    private static String withoutCredentials(String url) {
        // An at sign after a question mark ends a password or is within a query, so either side of it may be secret.
        return url.matches(".*[?#].*@.*")
                ? url.replaceFirst("://.*", "://<omitted>")
                : url.replaceFirst("://.*@", "://").replaceFirst("[?#].*", "");
    }
}
