package io.quorate.statemachine.raft.compat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the Ratis on the class path has everything that this package relies on. A jar without version metadata, such as a shaded
 * one, is judged by its content alone. Each check inspects Ratis once for each class loader. Thread-safe.
 */
public final class RatisCompatibility {
    /** The version that Quorate is built and tested with. */
    static final String SUPPORTED = "3.3.0";

    private static final Logger log = LoggerFactory.getLogger(RatisCompatibility.class);

    /** The start of every version that differs from the supported one only in its patch number. */
    private static final String SERIES = SUPPORTED.substring(0, SUPPORTED.lastIndexOf('.') + 1);

    /** One class of each artifact. The shaded third-party jar has version numbers of its own. */
    private static final Map<String, String> ARTIFACTS = Map.of(
            "ratis-client", "client.RaftClient",
            "ratis-common", "protocol.RaftGroupId",
            "ratis-grpc", "grpc.GrpcFactory",
            "ratis-metrics-api", "metrics.MetricRegistries",
            "ratis-proto", "proto.RaftProtos",
            "ratis-server", "server.impl.RaftServerImpl",
            "ratis-server-api", "server.RaftServer");

    private static final class ForNode {
        static final Optional<String> REFUSAL = inspect(
                true,
                Stream.of(
                                RatisThreads.REQUIRED,
                                UpdaterSignal.REQUIRED,
                                RatisRoles.REQUIRED,
                                RatisDialer.REQUIRED,
                                TransitionVotes.REQUIRED,
                                ElectionTimeout.REQUIRED,
                                FollowerCatchUp.REQUIRED,
                                LogCacheEviction.REQUIRED,
                                FollowerTransactions.REQUIRED,
                                MembershipFailures.REQUIRED,
                                RatisMetricTexts.REQUIRED)
                        .flatMap(List::stream));
    }

    private static final class ForOwnServer {
        static final Optional<String> REFUSAL = inspect(false, RatisThreads.REQUIRED.stream());
    }

    private RatisCompatibility() {}

    /**
     * Checks Ratis for a node. A node also works around behaviour that no inspection can see, so it refuses any other minor version.
     *
     * @throws IOException if Ratis is not supported; names the version found, the supported one and what is missing
     */
    public static void checkForNode() throws IOException {
        refuse(ForNode.REFUSAL);
    }

    /**
     * Checks Ratis for the state machine alone, which relies only on the names of threads. Another version is logged and accepted,
     * because the application has chosen it for its own server.
     *
     * @throws IOException as {@link #checkForNode}
     */
    public static void checkForOwnServer() throws IOException {
        refuse(ForOwnServer.REFUSAL);
    }

    /** Names the cause of a failure to link to Ratis. A client uses no internals of Ratis, so it accepts any version that links. */
    public static IllegalStateException explain(LinkageError failure) {
        return new IllegalStateException(refusal(versions(), List.of(String.valueOf(failure.getMessage()))), failure);
    }

    private static void refuse(Optional<String> refusal) throws IOException {
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    private static Optional<String> inspect(boolean seriesRequired, Stream<Requirement> required) {
        Map<String, String> versions = versions();
        List<String> missing = required.flatMap(each -> each.missing().stream()).toList();
        boolean inSeries = versions.values().stream().allMatch(version -> version.startsWith(SERIES));
        if (!missing.isEmpty() || seriesRequired && !inSeries) {
            return Optional.of(refusal(versions, missing));
        }
        if (!versions.values().stream().allMatch(SUPPORTED::equals)) {
            log.warn("found Apache Ratis {}, but Quorate is tested only with {}", describe(versions), SUPPORTED);
        }
        return Optional.empty();
    }

    private static Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        ARTIFACTS.forEach((artifact, type) ->
                RatisClasses.version(artifact, type).ifPresent(version -> versions.put(artifact, version)));
        return versions;
    }

    private static String refusal(Map<String, String> versions, List<String> missing) {
        return "unsupported Apache Ratis on the class path: found " + describe(versions)
                + ", but Quorate supports " + SUPPORTED
                + (missing.isEmpty() ? "" : "; missing: " + String.join("; ", missing))
                + ". Use version " + SUPPORTED + " of all Ratis artifacts except ratis-thirdparty-misc";
    }

    private static String describe(Map<String, String> versions) {
        if (versions.isEmpty()) {
            return "no version metadata";
        }
        if (versions.size() == ARTIFACTS.size()
                && versions.values().stream().distinct().count() == 1) {
            return versions.values().iterator().next();
        }
        return versions.entrySet().stream()
                .map(artifact -> artifact.getKey() + " " + artifact.getValue())
                .collect(Collectors.joining(", "));
    }
}
