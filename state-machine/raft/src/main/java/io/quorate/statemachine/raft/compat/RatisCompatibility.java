package io.quorate.statemachine.raft.compat;

import static io.quorate.statemachine.client.net.RatisVersions.SUPPORTED;

import io.quorate.statemachine.client.net.RatisVersions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the Ratis on the class path has everything that this package relies on. A jar without version metadata, such as a shaded
 * one, is judged by its content alone. Each check inspects Ratis once for each class loader. Thread-safe.
 */
public final class RatisCompatibility {
    private static final Logger log = LoggerFactory.getLogger(RatisCompatibility.class);

    private static final class ForNode {
        static final Optional<String> REFUSAL = inspect(
                true,
                Stream.of(
                                RatisThreads.REQUIRED,
                                UpdaterSignal.REQUIRED,
                                FailedUpdater.REQUIRED,
                                RatisRoles.REQUIRED,
                                RatisDialer.REQUIRED,
                                QuietSender.REQUIRED,
                                TransitionVotes.REQUIRED,
                                ElectionTimeout.REQUIRED,
                                PauseAwareTimeouts.REQUIRED,
                                FollowerCatchUp.REQUIRED,
                                LogCacheEviction.REQUIRED,
                                LogCache.REQUIRED,
                                FollowerTransactions.REQUIRED,
                                SharedServerPool.REQUIRED,
                                LazyWriteBuffers.REQUIRED,
                                SegmentChannel.REQUIRED,
                                MembershipFailures.REQUIRED,
                                RatisMetricTexts.REQUIRED)
                        .flatMap(List::stream));
    }

    private static final class ForOwnServer {
        static final Optional<String> REFUSAL = inspect(false, RatisThreads.REQUIRED.stream());
    }

    private RatisCompatibility() {}

    /**
     * Checks Ratis for a node. A node also works around behaviour that no inspection can see, so it refuses any other version: even a
     * patch release can change what Ratis reports when a write fails.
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

    private static void refuse(Optional<String> refusal) throws IOException {
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    private static Optional<String> inspect(boolean versionRequired, Stream<Requirement> required) {
        Map<String, String> versions = RatisVersions.versions();
        List<String> missing = required.flatMap(each -> each.missing().stream()).toList();
        boolean supported = versions.values().stream().allMatch(SUPPORTED::equals);
        if (!missing.isEmpty() || versionRequired && !supported) {
            return Optional.of(RatisVersions.refusal(versions, missing));
        }
        if (!supported) {
            log.warn(
                    "found Apache Ratis {}, but Quorate is tested only with {}",
                    RatisVersions.describe(versions),
                    SUPPORTED);
        }
        return Optional.empty();
    }
}
