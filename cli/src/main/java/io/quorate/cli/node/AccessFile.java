package io.quorate.cli.node;

import io.quorate.cli.yaml.ConfigException;
import io.quorate.cli.yaml.ConfigProblem;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.cli.yaml.YamlFile;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.RoutePermissions;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.client.tls.TlsFileException;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The YAML file that holds a node's access policy. An instance applies the file's changes to a running node. */
final class AccessFile {
    private static final Logger log = LoggerFactory.getLogger(AccessFile.class);
    private static final long POLL_MILLIS = 500;
    private static final Pattern SECRET = Pattern.compile(AccessToken.PREFIX + "[\\w-]{43}");

    private final Path file;
    private final Optional<TlsFiles> tls;
    private final AccessControl control;
    private String seen = "";
    private Optional<String> applied = Optional.empty();
    private String lastWarning = "";

    AccessFile(Path file, Optional<TlsFiles> tls, AccessControl control) {
        this.file = file;
        this.tls = tls;
        this.control = control;
    }

    /** Takes the setting from a node's file, and checks the file that it names. */
    static Optional<Path> setting(ConfigSection root, Function<String, Path> paths, Optional<TlsFiles> tls) {
        return root.optional("accessFile", text -> {
            Path file = paths.apply(text);
            if (tls.filter(TlsFiles::mutual).isEmpty()) {
                throw new IllegalArgumentException(
                        "it needs a tls section with mutual TLS, because nodes prove their role by certificate");
            }
            try {
                read(file, tls);
            } catch (ConfigException | TlsFileException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            return file;
        });
    }

    /**
     * Reads a policy.
     *
     * @param tls the node's certificate, which the policy must give the role node
     * @throws ConfigException naming every problem and its line
     */
    static AccessPolicy read(Path file, Optional<TlsFiles> tls) {
        return parse(file, YamlFile.read(file), tls);
    }

    private static AccessPolicy parse(Path file, String text, Optional<TlsFiles> tls) {
        if (SECRET.matcher(text).find()) {
            // The parser's messages would quote it.
            throw new ConfigException(
                    file.toString(),
                    List.of(new ConfigProblem(0, "it contains a token; list only the token's SHA-256 hash")));
        }
        return YamlFile.parse(file.toString(), text, root -> {
            AccessPolicy.Builder builder = AccessPolicy.builder();
            root.section("certificates").ifPresent(section -> addCertificates(section, builder));
            root.sections("tokens").forEach(section -> addToken(section, builder));
            root.sections("issuers").forEach(section -> IssuerSection.add(section, file, builder));
            root.refuseTheRest();
            return root.checked("certificates", root.lineOf("certificates"), () -> {
                AccessPolicy policy = builder.build();
                tls.ifPresent(files -> TlsManagers.requireNodeRole(files, policy));
                return policy;
            });
        });
    }

    private static void addCertificates(ConfigSection section, AccessPolicy.Builder builder) {
        for (AccessRole role : AccessRole.values()) {
            section.list(role.toString(), name -> builder.certificate(name, role));
        }
        section.section("shards").ifPresent(holders -> {
            for (String name : holders.names()) {
                ShardRoles roles = shardRoles(holders, name);
                holders.checked(name, holders.lineOf(name), () -> builder.certificateOnShards(name, roles));
            }
        });
        section.section("routes").ifPresent(holders -> {
            for (String name : holders.names()) {
                routes(holders, name)
                        .ifPresent(routes -> holders.checked(
                                name, holders.lineOf(name), () -> builder.certificateOnRoutes(name, routes)));
            }
        });
        section.refuseTheRest();
    }

    /** Reads a section such as <code>{market: {commands: [Checkout]}}</code>. It is empty if that is absent or has a problem. */
    static Optional<Map<String, RoutePermissions>> routes(ConfigSection parent, String key) {
        return parent.section(key).flatMap(section -> {
            Map<String, RoutePermissions> routes = new HashMap<>();
            for (String route : section.names()) {
                section.section(route)
                        .flatMap(lists -> section.checked(route, section.lineOf(route), () -> permissions(lists)))
                        .ifPresent(permissions -> routes.put(route, permissions));
            }
            return Optional.of(routes)
                    .filter(all -> all.size() == section.names().size());
        });
    }

    private static RoutePermissions permissions(ConfigSection section) {
        Set<String> commands = Set.copyOf(section.list("commands", name -> name));
        Set<String> queries = Set.copyOf(section.list("queries", name -> name));
        Set<String> outboxes = Set.copyOf(section.list("outboxes", name -> name));
        section.refuseTheRest();
        return new RoutePermissions(commands, queries, outboxes);
    }

    /** Reads a section such as <code>{orders: writer, 'shop-*': reader}</code>. */
    private static ShardRoles shardRoles(ConfigSection parent, String key) {
        Map<String, AccessRole> roles = new HashMap<>();
        parent.section(key).ifPresent(section -> {
            if (section.names().isEmpty()) {
                parent.problem(
                        parent.lineOf(key), "'" + key + "' lists no shard; write {orders: writer, 'shop-*': reader}");
            }
            for (String pattern : section.names()) {
                section.optional(pattern, role -> new ShardRoles(Map.of(pattern, AccessRole.parse(role))))
                        .ifPresent(one -> roles.putAll(one.byPattern()));
            }
        });
        return new ShardRoles(roles);
    }

    private static void addToken(ConfigSection section, AccessPolicy.Builder builder) {
        Optional<String> name = section.required("name", "what the audit log calls the token's holder", text -> text);
        ShardRoles shards = shardRoles(section, "shards");
        Optional<Map<String, RoutePermissions>> routes = routes(section, "routes");
        Optional<AccessRole> role =
                section.names().contains("shards") || section.names().contains("routes")
                        ? section.optional("role", AccessRole::parse)
                        : section.required("role", "reader, writer or operator", AccessRole::parse);
        Optional<String> hash = section.required("sha256", "the hash that 'quorate certs token' prints", text -> text);
        section.refuseTheRest();
        if (routes.isPresent() && (role.isPresent() || section.names().contains("shards"))) {
            section.problem(
                    section.lineOf("routes"), "'routes' cannot restrict 'role' or 'shards'; remove one of them");
        } else if (name.isPresent() && hash.isPresent()) {
            try {
                routes.ifPresentOrElse(
                        listed -> builder.tokenOnRoutes(name.get(), listed, hash.get()),
                        () -> builder.token(name.get(), role, shards, hash.get()));
            } catch (IllegalArgumentException e) {
                section.problem(section.lineOf("name"), e.getMessage());
            }
        }
    }

    /** Polls the file until the caller shuts down the returned executor. */
    ExecutorService watch() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("access-file"));
        PeriodicWork.start(timer, "reading " + file, this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return timer;
    }

    /** Applies contents that two polls in a row have seen, because half of a file may be a valid policy, too. */
    void poll() {
        try {
            String text = YamlFile.read(file);
            boolean settled = text.equals(seen);
            seen = text;
            if (settled && !applied.equals(Optional.of(text))) {
                control.update(parse(file, text, tls));
                applied = Optional.of(text);
            }
            if (applied.equals(Optional.of(text))) {
                control.reportRejection(Optional.empty());
            }
            lastWarning = "";
        } catch (ConfigException | TlsFileException e) {
            // The message may quote the file, which readers of the status must not see.
            control.reportRejection(Optional.of("its access file was rejected, so the previous policy stays in force"));
            if (!lastWarning.equals(e.getMessage())) {
                lastWarning = e.getMessage();
                log.warn("{}; the previous access policy stays in force", lastWarning);
            }
        }
    }
}
