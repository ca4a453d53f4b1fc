package io.quorate.statemachine.raft.metrics;

import io.quorate.statemachine.raft.compat.RatisMetricTexts;
import io.quorate.statemachine.store.metrics.MetricName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.metrics.MetricRegistryInfo;

/**
 * Turns Ratis' names, which have ids of peers, groups and followers inside, into names with labels. Pure.
 *
 * <p>{@code ratis.server.n1@group-A.n2_peerCommitIndex} becomes {@code ratis_server_peer_commit_index;follower=n2;group=group-A;peer=n1}.
 * An id inside would make a metric of its own for every peer and shard, which no dashboard could sum.
 */
final class RatisMetricNames {
    static final String PEER = "peer";
    static final String GROUP = "group";
    static final String FOLLOWER = "follower";

    private RatisMetricNames() {}

    /** @param name as Ratis gives it to the registry of {@code info} */
    static MetricName labelled(MetricRegistryInfo info, String name) {
        String owner = info.getPrefix();
        int at = owner.lastIndexOf('@');
        String base = info.getApplicationName() + "_" + info.getMetricsComponentName();
        MetricName labels = MetricName.of("x").with(PEER, value(at < 0 ? owner : owner.substring(0, at)));
        if (at >= 0) {
            labels = labels.with(GROUP, value(owner.substring(at + 1)));
        }
        return name(labels, info, base, name);
    }

    private static MetricName name(MetricName labels, MetricRegistryInfo info, String base, String name) {
        String component = info.getMetricsComponentName();
        Matcher follower = followerPattern(info).matcher(name);
        if (follower.matches()) {
            return rename(labels.with(FOLLOWER, value(follower.group(1))), base + "_" + follower.group(2));
        }
        Matcher message = RatisMetricTexts.MESSAGE.matcher(name);
        if (component.endsWith(RatisMetricTexts.MESSAGE_COMPONENT_SUFFIX) && message.matches()) {
            String service = message.group(1);
            String owner = info.getPrefix() + "_";
            String bare = service.startsWith(owner) ? service.substring(owner.length()) : service;
            MetricName more = labels.with("service", value(bare)).with("method", value(message.group(2)));
            return rename(more, base + "_" + message.group(3));
        }
        return rename(labels, base + "_" + name);
    }

    private static Pattern followerPattern(MetricRegistryInfo info) {
        if (info.getApplicationName().equals(RatisMetricTexts.GRPC_APPLICATION)) {
            return RatisMetricTexts.GRPC_FOLLOWER;
        }
        return info.getMetricsComponentName().equals(RatisMetricTexts.APPENDER_COMPONENT)
                ? RatisMetricTexts.LOG_FOLLOWER
                : RatisMetricTexts.SERVER_FOLLOWER;
    }

    /** Each replica registers dozens of metrics when it opens, so this avoids regular expressions. */
    private static MetricName rename(MetricName labels, String name) {
        StringBuilder snake = new StringBuilder();
        boolean inWord = false;
        for (char c : name.toCharArray()) {
            boolean plain = c >= 'a' && c <= 'z' || c >= '0' && c <= '9';
            if (c >= 'A' && c <= 'Z') {
                snake.append(inWord ? "_" : "").append(Character.toLowerCase(c));
            } else {
                snake.append(plain ? c : '_');
            }
            inWord = plain;
        }
        return new MetricName(snake.toString(), labels.labels());
    }

    private static String value(String id) {
        return id.replace(';', '_');
    }
}
