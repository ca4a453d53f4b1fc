package io.quorate.bench.command;

import io.quorate.bench.load.OperationKind;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ReadOptions;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures; by itself only says what there is. */
@Command(
        name = "bench",
        description = {
            "Runs benchmarks on servers that it starts and stops on this machine; append and read can also load a running cluster.",
            "",
            "Each run warms up until throughput is steady and the just-in-time compilers are done (and says so when it never"
                    + " was), then measures. With --baseline bare Ratis runs under the same load in turn, so that ratios hold on a"
                    + " noisy machine, too.",
            "",
            "Systems (--system), each with three server processes that write to disk:",
            "  quorate         Quorate as it comes, application kv applying to RocksDB",
            "  ratis-defaults  bare Apache Ratis, its defaults, and nothing applied",
            "  ratis-tuned     the same, with settings that make small writes faster",
            "--baseline measures the two ratis-* besides the system, twice each, and prints the ratios to them.",
            "",
            "The comparisons with other systems (compare, figures, ycsb) run only with the ./quorate of a clone."
        },
        footer = {
            "  quorate bench append --clients 256 --baseline --json bench.json --html bench.html",
            "  quorate bench read --clients 64 --outstanding 16",
            "  quorate bench failover --disturbance kill --rounds 20"
        },
        subcommands = {
            BenchCommand.Append.class,
            BenchCommand.Read.class,
            BenchFailoverCommand.class,
            BenchGrowthCommand.class,
            BenchIdleCommand.class,
            BenchGossipCommand.class,
            BenchShipCommand.class,
            BenchRaidCommand.class,
            BenchTierCommand.class,
            BenchWalCommand.class
        })
public class BenchCommand extends CommandGroup {
    private static final String ON_A_CLUSTER =
            "With --workload, it fills a shard, measures that application, and checks its state. With --server, it loads"
                    + " that cluster on a scratch shard. Here --server has no default, and QUORATE_SERVER is ignored.";

    /** Appends. */
    @Command(
            name = "append",
            description = {
                "Measures durable appends: acknowledged when a majority has them on disk. On a gossip shard, the writers are spread over the three replicas, and each acknowledges what is on its own disk.",
                "",
                "Prints a table; --json prints or writes the same and more as one object, --html as a page with charts.",
                "",
                ON_A_CLUSTER
            },
            defaultValueProvider = BenchDeployment.IgnoreServerVariable.class,
            sortOptions = false,
            footer = {
                "  quorate bench append --clients 256 --baseline",
                "  quorate bench append --clients 256 --consensus raft,paxos",
                "  quorate bench append --clients 256 --consensus raft,gossip",
                "  quorate bench append --clients 256 --workload ledger --param size=2GiB",
                "  quorate bench append --workload shop.jar --server db1:7001",
                "  quorate bench append --clients 1 --mode blocking",
                "  quorate bench append --mode open --rate 5000 --clients 1000 --html open.html",
                "  quorate bench append --clients 256 --connections 256",
                "  quorate bench append --clients 8 --value-bytes 1048576",
                "  quorate bench append --clients 256 --shards 100 --preset many-shards",
                "  quorate bench append --clients 256 --outstanding 32 --baseline --baseline-pack 1024 --baseline-clients 8"
            })
    static final class Append implements Callable<Integer> {
        @Mixin
        private BenchArguments arguments;

        @Override
        public Integer call() throws IOException, InterruptedException {
            return arguments.measure(OperationKind.APPEND, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
        }
    }

    /** Reads. */
    @Command(
            name = "read",
            description = {
                "Writes 100,000 keys or the state of --workload, then measures reads: by default, linearizable reads on the leader.",
                "",
                "--consistency and --read-from are those of 'quorate kv get': '--read-from secondary' are linearizable reads on"
                        + " followers. Bare Ratis reads as its leader answers, without a check.",
                "",
                ON_A_CLUSTER
            },
            defaultValueProvider = BenchDeployment.IgnoreServerVariable.class,
            sortOptions = false,
            footer = {
                "  quorate bench read --clients 64 --outstanding 16",
                "  quorate bench read --workload ledger --replicas 1",
                "  quorate bench read --clients 64 --mode blocking",
                "  quorate bench read --clients 64 --read-from secondary",
                "  quorate bench read --clients 64 --read-from nearest --consistency bounded=2s"
            })
    static final class Read implements Callable<Integer> {
        @Mixin
        private BenchArguments arguments;

        @Mixin
        private ReadOptions reads;

        @Override
        public Integer call() throws IOException, InterruptedException {
            return arguments.measure(OperationKind.READ, reads.consistency(), reads.preference());
        }
    }
}
