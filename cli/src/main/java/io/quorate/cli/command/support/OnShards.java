package io.quorate.cli.command.support;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/**
 * A command for one shard that also takes a route, and then runs for each of its shards. The name counts as a route's only after the
 * cluster has said that it has no such shard, so a command for a shard does not need the metadata.
 */
public abstract class OnShards extends OnCluster implements Callable<Integer> {
    /** The help of the parameter. */
    public static final String NAME = "Name of a shard or, if there is no such shard, of a route.";

    /** @param result what the command prints for that shard alone, and so is {@code error} */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    private record Part(ShardId shard, Optional<JsonNode> result, Optional<JsonNode> error) {}

    private record Json(ShardId route, List<Part> shards) {}

    @Parameters(index = "0", paramLabel = "SHARD", description = NAME)
    private ShardId name;

    private final List<Part> parts = new ArrayList<>();

    /** The shard of a route for which the command is running. */
    private Optional<ShardId> current = Optional.empty();

    private ExitCode exit = ExitCode.OK;

    /** Runs the command for {@link #shard}, and prints one result. */
    protected abstract void run();

    protected ShardId shard() {
        return current.orElse(name);
    }

    /** Returns true while the command runs for one shard of a route. It has run for the route's name before, and so has asked its questions. */
    protected boolean isInRoute() {
        return current.isPresent();
    }

    /** Sets the exit code of a {@link #run} that has a result. */
    protected void exitWith(ExitCode code) {
        exit = code;
    }

    /** Prepares the runs for a route while {@link #shard} is the route's name, and returns their shards. If it throws, nothing runs. */
    protected List<ShardId> beforeRoute(List<ShardId> shards) {
        return shards;
    }

    @Override
    public final Integer call() {
        try {
            run();
            return exit.status();
        } catch (CommandFailure failure) {
            List<ShardId> shards =
                    beforeRoute(cluster().routeAfter(failure, name).orElseThrow(() -> failure));
            List<ExitCode> codes = shards.stream().map(this::runFor).distinct().toList();
            if (output().json()) {
                super.printResult(new Json(name, parts), "");
            }
            return combined(codes).status();
        }
    }

    /** An unknown outcome must not pass for a partial success. */
    private static ExitCode combined(List<ExitCode> codes) {
        if (codes.size() == 1) {
            return codes.get(0);
        } else if (codes.contains(ExitCode.INDETERMINATE)) {
            return ExitCode.INDETERMINATE;
        }
        return codes.contains(ExitCode.OK) || codes.contains(ExitCode.PARTLY) ? ExitCode.PARTLY : ExitCode.FAILED;
    }

    private ExitCode runFor(ShardId shard) {
        current = Optional.of(shard);
        exit = ExitCode.OK;
        try {
            run();
            return exit;
        } catch (CommandFailure failure) {
            JsonNode error = ErrorReport.json(failure.code(), failure.getMessage());
            parts.add(new Part(shard, Optional.empty(), Optional.of(error)));
            output().progress("quorate: shard " + shard + ": " + failure.getMessage());
            return failure.code();
        }
    }

    @Override
    protected void printResult(Object value, String text) {
        if (current.isEmpty()) {
            super.printResult(value, text);
        } else if (output().json()) {
            parts.add(new Part(shard(), Optional.of(AdminJson.write(value)), Optional.empty()));
        } else {
            output().line(shard() + ":\n" + text.indent(2).stripTrailing());
        }
    }
}
