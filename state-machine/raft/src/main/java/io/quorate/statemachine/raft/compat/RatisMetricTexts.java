package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.regex.Pattern;

/** How Ratis spells the metrics whose names contain ids. In the patterns for followers, group 1 is the id and group 2 the metric. */
public final class RatisMetricTexts {
    public static final String GRPC_APPLICATION = "ratis_grpc";
    public static final String APPENDER_COMPONENT = "log_appender";
    public static final String ELECTION_COMPONENT = "leader_election";
    public static final String MESSAGE_COMPONENT_SUFFIX = "_message_metrics";

    public static final Pattern SERVER_FOLLOWER = Pattern.compile("(.+)_(lastHeartbeatElapsedTime|peerCommitIndex)");
    public static final Pattern LOG_FOLLOWER =
            Pattern.compile("follower_(.+)_(next_index|match_index|rpc_response_time)");
    public static final Pattern GRPC_FOLLOWER = Pattern.compile(
            "(.+)_((?:latency|success_reply_count|not_leader_reply_count|inconsistency_reply_count|append_entry_timeout_count"
                    + "|pending_log_requests_count)(?:_heartbeat)?)");

    /** The groups are the service, the method and the metric. */
    public static final Pattern MESSAGE =
            Pattern.compile("(.+)_([^_]+)_(started_total|completed_total|received_executed)");

    static final List<Requirement> REQUIRED = List.of(
            names("server.metrics.RaftServerMetricsImpl", "_lastHeartbeatElapsedTime", "_peerCommitIndex"),
            names("server.metrics.LeaderElectionMetrics", ELECTION_COMPONENT),
            names(
                    "server.metrics.LogAppenderMetrics",
                    APPENDER_COMPONENT,
                    "follower_",
                    "_next_index",
                    "_match_index",
                    "_rpc_response_time"),
            names(
                    "grpc.metrics.GrpcServerMetrics",
                    GRPC_APPLICATION,
                    "_latency",
                    "_success_reply_count",
                    "_not_leader_reply_count",
                    "_inconsistency_reply_count",
                    "_append_entry_timeout_count",
                    "_pending_log_requests_count"),
            names("grpc.metrics.MessageMetrics", MESSAGE_COMPONENT_SUFFIX),
            names("grpc.metrics.MessageMetrics$Type", "_started_total", "_completed_total", "_received_executed"));

    private RatisMetricTexts() {}

    private static Requirement names(String owner, String... texts) {
        return RatisClasses.texts("names of metrics", owner, texts);
    }
}
