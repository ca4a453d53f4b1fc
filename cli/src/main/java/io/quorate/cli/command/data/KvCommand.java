package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.ReadOptions;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.command.support.WriteOptions;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvReading;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keys and values of a shard with application kv. */
@Command(
        name = "kv",
        description = {
            "Reads and writes keys of a shard whose application is 'kv'.",
            "",
            "Where a key is named, SHARD may also be a route ('quorate topology'), which finds the shard by the key.",
            "",
            "Keys and values are UTF-8 text in any locale. For other bytes, choose hex or base64 with --key-encoding and "
                    + "--value-encoding. JSON output always holds text, or Base64 in keyBase64 and valueBase64.",
            "",
            "Unless told otherwise, reads are linearizable, and a write is durable on a majority "
                    + "when it is answered. On a gossip shard, the first live replica of --server answers: reads are eventual, and a write waits for a second replica while one is reachable.",
            "",
            "A command that writes is a client of its own: it opens a writer session and closes it, which are entries of the log, too. "
                    + "So one put takes three LSNs; a program's client opens one session for all that it writes."
        },
        footer = {
            "  quorate kv put orders k1 v1",
            "  quorate kv get orders k1",
            "  quorate kv cas orders k1 --expect v1 --set v2",
            "  quorate kv scan orders --prefix k"
        },
        subcommands = {
            KvCommand.Put.class,
            KvCommand.Get.class,
            KvCommand.Delete.class,
            KvCommand.Cas.class,
            KvCommand.Scan.class,
            KvWatchCommand.class,
            KvExportCommand.class,
            KvLoadCommand.class
        })
public final class KvCommand extends CommandGroup {
    /** What they have in common. */
    abstract static class OnShard extends OnOneShard implements Callable<Integer> {
        @Mixin
        private KvEncodings encodings;

        private ShardDescriptor descriptor;
        private ShardClient handle;

        abstract ExitCode run(KvClient client, Output out);

        private int run(ShardDescriptor found, ShardClient client) {
            descriptor = found;
            handle = client;
            return run(KvClient.of(client), output()).status();
        }

        boolean isMultiMaster() {
            return descriptor.consensus().isMultiMaster();
        }

        MultiMasterClient requireMultiMaster() {
            ShardKinds.requireMultiMaster(
                    descriptor, "it has no conflicts; use 'quorate kv cas' for a change that depends on the value");
            return MultiMasterClient.of(handle);
        }

        KvEncodings encodings() {
            return encodings;
        }

        /** A key as messages quote it. */
        String quoted(Bytes key) {
            return "'" + encodings.keys().field(key) + "'";
        }

        void check(ShardDescriptor found) {
            ShardKinds.require(found, KvApplication.NAME);
        }

        /** The key by which a route finds the shard; empty for what concerns many keys. */
        Optional<Bytes> routedBy() {
            return Optional.empty();
        }

        @Override
        public Integer call() {
            Optional<Bytes> key = routedBy();
            ShardDescriptor found;
            try {
                found = cluster().find(output()::progress, shard());
            } catch (CommandFailure failure) {
                boolean unknown = failure.getCause() instanceof AdminException e
                        && e.error().equals("UNKNOWN_SHARD");
                if (unknown && key.isPresent()) {
                    return routed(key.get(), failure);
                }
                throw failure;
            }
            check(found);
            try (QuorateClient client = cluster().client(found)) {
                return run(found, client.shard(shard()));
            }
        }

        /** It may be the name of a route. */
        private int routed(Bytes key, CommandFailure unknown) {
            try (QuorateClient client = cluster().clientOf(cluster().servers())) {
                Router router;
                try {
                    router = Router.open(client, shard().value());
                } catch (ReadUnavailableException e) {
                    throw e.reason() == RejectReason.UNKNOWN_SHARD ? unknown : e;
                }
                ShardDescriptor found =
                        cluster().find(output()::progress, router.at(key).id());
                check(found);
                return run(found, router.at(key));
            }
        }
    }

    /** What writes have in common. */
    abstract static class OfWriter extends OnShard {
        @Mixin
        private WriteOptions write;

        @Parameters(index = "1", paramLabel = "KEY", converter = Converters.Text.class, description = "The key.")
        private String key;

        KvClient writer(KvClient client) {
            return write.apply(client);
        }

        MultiMasterClient multiMasterWriter() {
            return write.apply(requireMultiMaster());
        }

        Bytes key() {
            return encodings().key("KEY", key);
        }

        @Override
        Optional<Bytes> routedBy() {
            return Optional.of(key());
        }

        @Override
        void check(ShardDescriptor found) {
            ShardKinds.requireWritable(found, KvApplication.NAME);
        }
    }

    /** Puts. */
    @Command(
            name = "put",
            description = "Sets a key to a value.",
            footer = {
                "  quorate kv put orders k1 v1",
                "  quorate kv put orders k1 v1 --concern all",
                "  quorate kv put orders k1 v1 --ttl 30m",
                "  quorate kv put orders k1 00ff --value-encoding hex"
            })
    static final class Put extends OfWriter {
        @Parameters(index = "2", paramLabel = "VALUE", description = "The value.")
        private String value;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                converter = Converters.PositiveSpan.class,
                description =
                        "Deletes the key after this time, unless it is written again. Not for gossip shards. Default: the key stays.")
        private Duration ttl;

        @Override
        ExitCode run(KvClient client, Output out) {
            Bytes bytes = encodings().value("VALUE", value);
            KvClient writer = writer(client);
            return WriteOptions.print(ttl == null ? writer.put(key(), bytes) : writer.put(key(), bytes, ttl), out);
        }
    }

    /** Gets. */
    @Command(
            name = "get",
            description = {
                "Prints the value of a key; exits with 6 if there is none.",
                "",
                "A pipe or a file gets the value byte for byte, and a line end. A terminal gets control characters escaped."
            },
            footer = {
                "  quorate kv get orders k1",
                "  quorate kv get orders k1 --consistency bounded=1s --read-from secondary-preferred"
            })
    static final class Get extends OnShard {
        @Mixin
        private TokenOption token;

        @Mixin
        private ReadOptions read;

        @Parameters(index = "1", paramLabel = "KEY", converter = Converters.Text.class, description = "The key.")
        private String key;

        @Override
        Optional<Bytes> routedBy() {
            return Optional.of(encodings().key("KEY", key));
        }

        @Override
        ExitCode run(KvClient client, Output out) {
            Bytes wanted = routedBy().orElseThrow();
            Supplier<CommandFailure> absent = () -> new CommandFailure(ExitCode.NOT_FOUND, "no key " + quoted(wanted));
            if (isMultiMaster()) {
                KvReading reading =
                        token.apply(read.apply(requireMultiMaster())).read(wanted);
                new ItemPrinter(encodings(), out).print(reading.item().orElseThrow(absent), reading.token());
                return ExitCode.OK;
            }
            token.requireAbsent();
            KvEntry entry = read.apply(client).get(wanted).orElseThrow(absent);
            Encoding encoding = encodings().values();
            if (out.json() || encoding != Encoding.TEXT) {
                out.print(json(entry), encoding.field(entry.value()));
            } else {
                out.data(entry.value());
            }
            return ExitCode.OK;
        }
    }

    /** Deletes. */
    @Command(
            name = "delete",
            description = "Removes a key; a no-op if there is none.",
            footer = "  quorate kv delete orders k1")
    static final class Delete extends OfWriter {
        @Override
        ExitCode run(KvClient client, Output out) {
            return WriteOptions.print(writer(client).delete(key()), out);
        }
    }

    /** Compares and sets. */
    @Command(
            name = "cas",
            description = {
                "Sets or removes a key only if its value is what is expected.",
                "",
                "Exits with 3 and prints the actual value if it is not; nothing has changed then."
            },
            footer = {
                "  quorate kv cas orders k1 --expect v1 --set v2",
                "  quorate kv cas orders k1 --expect-absent --set v1",
                "  quorate kv cas orders k1 --expect v2 --remove"
            })
    static final class Cas extends OfWriter {
        @CommandLine.ArgGroup(multiplicity = "1")
        private Expectation expectation;

        @CommandLine.ArgGroup(multiplicity = "1")
        private Update update;

        /** Value or absence. */
        static final class Expectation {
            @Option(names = "--expect", paramLabel = "VALUE", required = true, description = "The value it must have.")
            private String value;

            @Option(names = "--expect-absent", required = true, description = "It must not exist.")
            private boolean absent;
        }

        /** Value or removal. */
        static final class Update {
            @Option(names = "--set", paramLabel = "VALUE", required = true, description = "The new value.")
            private String value;

            @Option(names = "--remove", required = true, description = "Remove it.")
            private boolean remove;
        }

        @Override
        ExitCode run(KvClient client, Output out) {
            KvDecision decision = writer(client)
                    .compareAndSet(
                            key(),
                            expectation.absent
                                    ? Optional.empty()
                                    : Optional.of(encodings().value("--expect", expectation.value)),
                            update.remove
                                    ? Optional.empty()
                                    : Optional.of(encodings().value("--set", update.value)));
            if (decision.failure().isPresent()) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        decision.failure()
                                .get()
                                .actual()
                                .map(entry -> "the value of " + quoted(key()) + " is '"
                                        + encodings().values().field(entry.value()) + "'")
                                .orElse("there is no key " + quoted(key())));
            }
            return WriteOptions.print(decision.written().orElseThrow(), out);
        }
    }

    /** Scans. */
    @Command(
            name = "scan",
            description = {
                "Prints keys and values in key order: a line for each, with a tab between key and value.",
                "",
                "Control characters, backslashes and bytes that are not UTF-8 are escaped, also in a pipe. Each page is printed "
                        + "when it arrives, so a scan that fails has printed the keys before the failure."
            },
            footer = {"  quorate kv scan orders --prefix k --limit 100", "  quorate kv scan orders --json"})
    static final class Scan extends OnShard {
        @Mixin
        private TokenOption token;

        @Mixin
        private ReadOptions read;

        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                defaultValue = "",
                description = "Only keys that begin with it. Default: all keys")
        private String prefix;

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "1000",
                converter = Converters.Count.class,
                description = "How many keys at most. Default: ${DEFAULT-VALUE} keys")
        private int limit;

        @Override
        ExitCode run(KvClient client, Output out) {
            if (isMultiMaster()) {
                return new ItemPrinter(encodings(), out)
                        .list(
                                token.apply(read.apply(requireMultiMaster())),
                                encodings().key("--prefix", prefix),
                                limit,
                                false);
            }
            token.requireAbsent();
            KvClient reader = read.apply(client);
            Optional<KvQuery.Range> rest =
                    Optional.of(KvQuery.prefix(encodings().key("--prefix", prefix)));
            Listing listing = out.listing("entries");
            try {
                while (rest.isPresent() && listing.size() < limit) {
                    KvQuery.Range range = rest.get().withLimit(Math.min(limit - listing.size(), KvQuery.MAX_LIMIT));
                    KvResult.Page page = reader.page(range);
                    listing.add(page.entries(), KvCommand::json, this::row);
                    rest = page.next().map(range::continueAt);
                }
            } catch (RuntimeException e) {
                return listing.fail(e);
            }
            boolean more = rest.isPresent();
            listing.end(
                    Map.of("more", more), more ? "(more; raise --limit)" : "(" + Amount.entries(listing.size()) + ")");
            return ExitCode.OK;
        }

        private String row(KvEntry entry) {
            return encodings().keys().field(entry.key()) + "\t"
                    + encodings().values().field(entry.value());
        }
    }

    private static Map<String, Object> json(KvEntry entry) {
        Map<String, Object> json = new LinkedHashMap<>();
        JsonText.put(json, "key", entry.key());
        JsonText.put(json, "value", entry.value());
        json.put("version", entry.version());
        json.put("versionString", Long.toString(entry.version()));
        return json;
    }
}
