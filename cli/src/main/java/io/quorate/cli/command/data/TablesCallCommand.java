package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.ReadOptions;
import io.quorate.cli.command.support.WriteOptions;
import io.quorate.cli.setting.SmallFile;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Sends one request of a table application. */
@Command(
        name = "call",
        description = {
            "Sends a command or a query as JSON, and prints its result.",
            "",
            "A refusal is the error, and with --json has its 'code'. A long is printed as a string."
        },
        footer = {
            "  quorate tables call locks Holder '{\"lock\": \"printer\"}'",
            "  quorate tables call shop Place --input order.json --idempotency-key order-7"
        })
final class TablesCallCommand extends TablesCommand.OnService {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "1", paramLabel = "REQUEST", description = "Name of the request's record.")
    private String name;

    @Parameters(index = "2", arity = "0..1", paramLabel = "JSON", description = "Its fields, unless --input is given.")
    private String fields;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            converter = Converters.Input.class,
            description = "Read the JSON from this file; - is standard input. Default: none")
    private Path input;

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description =
                    "A command that is repeated with this key changes nothing, and gets its first result. Default: none")
    private String key;

    @Option(names = "--watch", description = "Print a query's result again whenever it changes, until interrupted.")
    private boolean watch;

    @Mixin
    private WriteOptions write;

    @Mixin
    private ReadOptions read;

    private Bytes json;
    private Optional<IdempotencyKey> idempotencyKey;

    @Override
    public Integer call() throws IOException {
        if (fields != null && input != null) {
            throw new CommandFailure(ExitCode.USAGE, "give either JSON or --input");
        }
        try {
            idempotencyKey = Optional.ofNullable(key).map(IdempotencyKey::new);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--idempotency-key: " + e.getMessage(), e);
        }
        json = input == null ? Encoding.TEXT.argument("JSON", fields == null ? "" : fields) : readInput();
        try {
            return super.call();
        } catch (CallException e) {
            if (!output().json() || e.code().isEmpty()) {
                throw e;
            }
            ExitCode exit = Failures.known(e).orElseThrow().code();
            ObjectNode error =
                    ErrorReport.json(exit, e.getMessage()).put("code", e.code().get());
            output().line(Output.toJson(Map.of("error", error)));
            return exit.status();
        }
    }

    private Bytes readInput() {
        DataFiles.checkInput(spec, "--input", input);
        try (InputStream in = DataFiles.open(input)) {
            return Bytes.wrap(SmallFile.bytes(in));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "--input " + input + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** A caller with permissions in place of a role may not look the shard up, so that only serves to explain a failure. */
    @Override
    ExitCode checkAndRun(QuorateClient client, Optional<Router> route, ShardId shard) {
        try {
            return run(client, route, shard);
        } catch (CallException e) {
            if (e.reason() == CallException.Reason.NO_TABLES) {
                check(shard);
            }
            throw e;
        } catch (ReadUnavailableException e) {
            if (e.reason() == RejectReason.UNKNOWN_SHARD && route.isEmpty()) {
                check(shard);
            }
            throw e;
        }
    }

    @Override
    ExitCode run(QuorateClient client, Optional<Router> route, ShardId named) {
        JsonCall call = TableService.await(prepare(client, route, named));
        if (call.kind() != Kind.COMMAND && idempotencyKey.isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, name + " is a query, and takes no --idempotency-key");
        }
        if (watch && call.kind() == Kind.COMMAND) {
            throw new CommandFailure(ExitCode.USAGE, name + " is a command; only a query takes --watch");
        }
        if (watch) {
            WatchedLines.print(
                    watched -> prepare(client, route, named)
                            .thenCompose(again -> query(again, route, () -> client.shard(named), watched)
                                    .thenApply(again::json)),
                    output());
            return ExitCode.OK;
        }
        if (call.kind() != Kind.COMMAND) {
            return print(call, query(call, route, () -> client.shard(named), UnaryOperator.identity()));
        }
        ShardClient shard =
                route.map(router -> router.atAll(call.routingKeys())).orElseGet(() -> client.shard(named));
        return append(call, idempotencyKey.map(shard::idempotent).orElse(shard));
    }

    private CompletableFuture<JsonCall> prepare(QuorateClient client, Optional<Router> route, ShardId named) {
        List<ShardId> shards = route.map(Router::shards).orElse(List.of(named));
        return TableService.of(shards.stream().map(client::shard).toList()).prepare(name, json, read.preference());
    }

    private CompletableFuture<Bytes> query(
            JsonCall call, Optional<Router> route, Supplier<ShardClient> named, UnaryOperator<ShardClient> watched) {
        if (call.kind() == Kind.QUERY_ALL && route.isPresent()) {
            return route.get()
                    .readAll(shard -> call.query(watched.apply(shard), ReadConsistency.LINEARIZABLE, read.preference()))
                    .thenCompose(results -> call.merge(results.values()));
        }
        ShardClient shard =
                route.map(router -> router.atAll(call.routingKeys())).orElseGet(named);
        return call.query(watched.apply(shard), read.consistency(), read.preference());
    }

    private ExitCode append(JsonCall call, ShardClient shard) {
        AppendOutcome outcome = TableService.await(call.append(shard, write.concern()));
        Map<String, Object> further = new LinkedHashMap<>();
        if (outcome instanceof AppendOutcome.LeaderDurable) {
            output().progress("on the leader's disk, may still be lost");
            further.put("lsn", null);
            further.put("missing", List.of());
            print(Optional.empty(), further);
            return ExitCode.OK;
        }
        AppendOutcome.Committed committed =
                outcome instanceof AppendOutcome.Committed done ? done : Outcomes.committed(outcome);
        further.put("lsn", committed.lsn().value());
        further.put("version", committed.revision());
        further.put("missing", new TreeSet<>(committed.missing()));
        print(call.result(committed), further);
        if (committed.missing().isEmpty()) {
            return ExitCode.OK;
        }
        output().progress("lsn " + committed.lsn() + ", committed, but not yet on " + committed.missing());
        return ExitCode.PARTLY;
    }

    private ExitCode print(JsonCall call, CompletableFuture<Bytes> result) {
        print(call.json(TableService.await(result)), Map.of());
        return ExitCode.OK;
    }

    private void print(Optional<String> result, Map<String, Object> further) {
        Map<String, Object> all = new LinkedHashMap<>();
        result.ifPresent(text -> all.put("result", new RawValue(text)));
        all.putAll(further);
        if (output().json() || result.isPresent()) {
            output().print(all, result.orElse(""));
        }
    }
}
