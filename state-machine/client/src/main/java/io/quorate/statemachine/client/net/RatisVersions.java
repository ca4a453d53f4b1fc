package io.quorate.statemachine.client.net;

import io.quorate.statemachine.client.net.library.JarVersions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroupId;

/** Finds the versions of the Ratis artifacts on the class path. It needs none of the server's, so that a client can use it. */
public final class RatisVersions {
    /** The version that Quorate is built and tested with. */
    public static final String SUPPORTED = "3.3.1";

    /** Ratis' root package, which shading may have relocated. */
    private static final String ROOT = RaftGroupId.class.getPackageName().replaceFirst("protocol$", "");

    /** One class of each artifact. The shaded third-party jar has version numbers of its own. */
    private static final Map<String, String> ARTIFACTS = Map.of(
            "ratis-client", "client.RaftClient",
            "ratis-common", "protocol.RaftGroupId",
            "ratis-grpc", "grpc.GrpcFactory",
            "ratis-metrics-api", "metrics.MetricRegistries",
            "ratis-proto", "proto.RaftProtos",
            "ratis-server", "server.impl.RaftServerImpl",
            "ratis-server-api", "server.RaftServer");

    private RatisVersions() {}

    /** Names the cause of a failure to link to Ratis. A client uses no internals of Ratis, so it accepts any version that links. */
    public static IllegalStateException explain(LinkageError failure) {
        return new IllegalStateException(refusal(versions(), List.of(String.valueOf(failure.getMessage()))), failure);
    }

    /** Returns the version of each artifact that has one, by its name. */
    public static Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        ARTIFACTS.forEach((artifact, type) -> JarVersions.of("org.apache.ratis", artifact, ROOT + type)
                .ifPresent(version -> versions.put(artifact, version)));
        return versions;
    }

    /** Returns the message that refuses these versions. */
    public static String refusal(Map<String, String> versions, List<String> missing) {
        return "unsupported Apache Ratis on the class path: found " + describe(versions)
                + ", but Quorate supports " + SUPPORTED
                + (missing.isEmpty() ? "" : "; missing: " + String.join("; ", missing))
                + ". Use version " + SUPPORTED + " of all Ratis artifacts except ratis-thirdparty-misc";
    }

    /** Returns the one version of a complete Ratis, or else that of each artifact. */
    public static String describe(Map<String, String> versions) {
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
