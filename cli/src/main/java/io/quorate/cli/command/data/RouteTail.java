package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.subscribe.LogFollower;
import io.quorate.statemachine.subscribe.LoggedEntries;
import io.quorate.statemachine.subscribe.RouteTrail;
import io.quorate.statemachine.subscribe.TrailEntry;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.node.ObjectNode;

/** Prints the audit trail of a route for {@code log tail}. */
final class RouteTail implements RouteTrail.Listener {
    private final ClusterOptions cluster;
    private final Output output;
    private final Encoding encoding;
    private final boolean follow;
    private final Duration timeout;
    private final Map<ShardId, TrailText> texts = new HashMap<>();
    private String separator = "";

    /** @param timeout of one read */
    RouteTail(ClusterOptions cluster, Output output, Encoding encoding, boolean follow, Duration timeout) {
        this.cluster = cluster;
        this.output = output;
        this.encoding = encoding;
        this.follow = follow;
        this.timeout = timeout;
    }

    /** @param wait how long a read waits for an entry */
    ExitCode run(ShardId route, Duration wait) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("log-tail-", 1).factory());
        try (ClusterAdmin admin =
                cluster.openAdmin(cluster.find(output::progress, ShardId.METADATA), _ -> {}, timeout)) {
            RouteTrail trail = new RouteTrail(
                    admin,
                    shard -> new LoggedEntries(
                                    admin, shard, Optional.empty(), wait, now -> cluster.client(now, timeout))
                            .withDetails(true),
                    threads,
                    this,
                    follow);
            try {
                return end(route, trail.run(route.value()));
            } finally {
                threads.shutdownNow();
                texts.values().forEach(TrailText::close);
            }
        }
    }

    private ExitCode end(ShardId route, RouteTrail.Result result) {
        List<ObjectNode> missing = result.failures().entrySet().stream()
                .map(it -> {
                    CommandFailure failure = known(it.getValue());
                    return ErrorReport.json(failure.code(), failure.getMessage())
                            .put("shard", it.getKey().value());
                })
                .toList();
        if (output.json() && !follow) {
            output.line((separator.isEmpty() ? "{\"entries\":[" : "") + "],\"route\":" + Output.toJson(route.value())
                    + ",\"missing\":" + Output.toJson(missing) + "}");
        }
        return result.failures().values().stream()
                .findFirst()
                .map(first -> result.anyRead() ? ExitCode.PARTLY : known(first).code())
                .orElse(ExitCode.OK);
    }

    private static CommandFailure known(RuntimeException failure) {
        return Failures.known(failure).orElseThrow(() -> failure);
    }

    @Override
    public void take(ShardDescriptor shard, TrailEntry entry) {
        TrailText text = texts.computeIfAbsent(shard.shard(), _ -> new TrailText(cluster, shard, encoding, timeout));
        if (!output.json()) {
            output.line(shard.shard() + "\t" + text.line(entry));
            return;
        }
        String json =
                Output.toJson(text.json(entry, Map.of("shard", shard.shard().value())));
        output.line(follow ? json : (separator.isEmpty() ? "{\"entries\":[" : separator) + json);
        separator = ",";
    }

    @Override
    public void pause() {
        texts.values().forEach(TrailText::mayBeOutdated);
    }

    @Override
    public void beginsAt(ShardId shard, Lsn first) {
        output.note("log tail: shard " + shard + " has deleted its log before lsn " + first);
    }

    @Override
    public void failed(ShardId shard, RuntimeException failure) {
        Failures.known(failure)
                .ifPresent(known ->
                        output.note("log tail: entries of shard " + shard + " are missing: " + known.getMessage()));
    }

    @Override
    public LogFollower.Observer observer(ShardId shard) {
        return new FollowNotes("log tail: shard " + shard, output, "", _ -> "answers again");
    }
}
