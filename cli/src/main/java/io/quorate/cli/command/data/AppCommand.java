package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.command.support.ReadOptions;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.setting.SmallFile;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends raw commands and queries to a user's application. */
@Command(
        name = "app",
        description = {
            "Sends commands and queries to a shard that runs your own application.",
            "",
            "The bytes reach the application unchanged. Only the nodes need its jar, under 'applications' in their files."
        },
        footer = {"  quorate app append stock --input command.bin", "  quorate app query stock apples"},
        subcommands = {AppCommand.Append.class, AppCommand.Query.class})
public final class AppCommand extends CommandGroup {
    /** Reads one request, and prints the application's answer. */
    abstract static class Request extends OnOneShard implements Callable<Integer> {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "VALUE",
                description = "What to send, unless --input is given.")
        private String value;

        @Option(
                names = "--input",
                paramLabel = "FILE",
                converter = Converters.Input.class,
                description = "Send this whole file, byte for byte; - is standard input. Default: none")
        private Path input;

        @Option(
                names = "--encoding",
                paramLabel = "ENCODING",
                defaultValue = "text",
                description = "How VALUE and the answer are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
        private Encoding encoding;

        @Option(
                names = "--route-key",
                paramLabel = "KEY",
                description =
                        "Take SHARD for a route, and send to the shard of this key, which is written like VALUE. Repeat it for each key of the request. Default: none")
        private List<String> routeKeys = List.of();

        abstract ExitCode send(ShardClient client, Bytes request);

        @Override
        public Integer call() {
            if ((value == null) == (input == null)) {
                throw new CommandFailure(ExitCode.USAGE, "give either VALUE or --input");
            }
            Bytes request = input == null ? encoding.argument("VALUE", value) : readInput();
            if (!routeKeys.isEmpty()) {
                return sendByRoute(request).status();
            }
            ShardDescriptor found = cluster().find(output()::progress, shard());
            ShardKinds.requireCustom(found);
            try (QuorateClient client = cluster().client(found)) {
                return send(client.shard(shard()), request).status();
            }
        }

        private ExitCode sendByRoute(Bytes request) {
            List<Bytes> keys = routeKeys.stream()
                    .map(key -> encoding.argument("--route-key", key))
                    .toList();
            try (QuorateClient client = cluster().clientOf(cluster().servers())) {
                Router router = Router.open(client, shard().value());
                ShardKinds.requireCustom(cluster()
                        .find(output()::progress, router.at(keys.get(0)).id()));
                return send(router.atAll(keys), request);
            }
        }

        private Bytes readInput() {
            try {
                return Bytes.wrap(DataFiles.isStandard(input) ? SmallFile.bytes(System.in) : SmallFile.bytes(input));
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.USAGE, "--input " + input + " cannot be read: " + e.getMessage(), e);
            }
        }

        void print(Lsn lsn, Bytes answer, Map<String, ?> furtherFields) {
            if (!output().json() && encoding == Encoding.TEXT) {
                output().data(answer);
                return;
            }
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("lsn", lsn.value());
            JsonText.put(json, "value", answer);
            json.putAll(furtherFields);
            output().print(json, encoding.field(answer));
        }
    }

    /** Appends one command. */
    @Command(
            name = "append",
            description = {
                "Appends one command, and prints the application's answer once it is committed.",
                "",
                "If the application refuses the command, its reason is the error. --json also gives the LSN."
            },
            footer = {"  quorate app append stock --input command.bin", "  quorate app append stock 01ff --encoding hex"
            })
    static final class Append extends Request {
        @Override
        ExitCode send(ShardClient client, Bytes request) {
            Committed committed = Outcomes.committed(client.appendAndWait(request));
            print(committed.lsn(), committed.result().value(), Map.of("missing", committed.missing()));
            if (committed.missing().isEmpty()) {
                return ExitCode.OK;
            }
            output().progress("lsn " + committed.lsn() + ", committed, but not yet on " + committed.missing());
            return ExitCode.PARTLY;
        }
    }

    /** Runs one query. */
    @Command(
            name = "query",
            description = "Sends one query, and prints the application's answer.",
            footer = {"  quorate app query stock apples", "  quorate app query stock apples --read-from secondary"})
    static final class Query extends Request {
        @Mixin
        private ReadOptions read;

        @Override
        ExitCode send(ShardClient client, Bytes request) {
            QueryResult result;
            try {
                result = client.queryAndWait(request, read.consistency(), read.preference());
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.REFUSED, "the query was refused: " + e.getMessage(), e);
            }
            print(result.applied(), result.value(), Map.of());
            return ExitCode.OK;
        }
    }
}
